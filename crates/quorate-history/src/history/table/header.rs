//! What the name of a column says about it.

use crate::history::ReadOptions;
use crate::history::time::{DateOrder, Zone, duration, folded};
use std::ops::Range;

/// What a column can hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Start,
    End,
    Duration,
    Node,
    Cause,
    Planned,
    Severity,
    /// The status of the ticket: open, resolved, cancelled.
    Status,
    /// Whether a row is about a time in which the node was up, or down.
    State,
    Service,
    /// How much a row matters, or where it belongs. Only a selection can use it.
    Class,
    /// One cause of a table that has a column for each.
    OneCause,
}

/// The rank of a start such as `Date` or `Event time`.
pub(crate) const PLAIN_TIME: usize = 5;

/// Words that say that a column is about the outage itself, and not about its ticket.
const OF_OUTAGE: &str = "outage downtime down incident failure fault prob problem impact actual \
    event alert alarm work affected impacted failed 장애 고장 중단 작업 실제 storung storungs \
    stoerung stoerungs ausfall panne arret betroffener betroffene concerne";
const OF_TIME: &str = "date time timestamp ts dt day epoch unix datum zeit uhrzeit zeitpunkt heure \
    horodatage 일시 시각 시간 일자 날짜 일";
const FILLERS: &str = "at on of local sys u ticket total am um der des de du d la l le en in";

impl Role {
    pub const ALL: [Role; 12] = [
        Role::Start,
        Role::End,
        Role::Duration,
        Role::Node,
        Role::Cause,
        Role::Planned,
        Role::Severity,
        Role::Status,
        Role::State,
        Role::Service,
        Role::Class,
        Role::OneCause,
    ];

    /// Its names without spaces and accents, the most telling first.
    fn names(self) -> &'static [&'static str] {
        match self {
            Role::Start => &[
                "start started starts starting begin began begins from since downsince down failed \
                 occurred wentdown offline 시작 발생 beginn anfang von aufgetreten debut",
                "opened open detected detection triggered fired firstseen 접수 감지 인지 eroffnet \
                 geoffnet eroeffnet erkannt ouvert ouverture detecte",
                "created creation reported submitted logged 등록 생성 신고 erstellt gemeldet cree",
                "plannedstart scheduledstart scheduledfor",
            ],
            Role::End => &[
                "end ended ends ending finish finished stop stopped to todate totime until up upat uptime backup backonline \
                 online restored restore restoration recovered recovery fixed repaired repair \
                 mitigated cleared 종료 복구 복구완료 ende bis behoben wiederhergestellt fin retabli \
                 retablissement",
                "resolved resolution resolve solved 해결 조치 조치완료 gelost geloest erledigt resolu",
                "closed close completed 완료 처리완료 종결 geschlossen abgeschlossen ferme cloture \
                 fermeture",
                "plannedend scheduledend scheduleduntil",
            ],
            Role::Duration => &[
                "downtime outage outagetime down 장애시간 중단시간 다운타임 정지시간 ausfallzeit \
                 tempsdarret indisponibilite",
                "duration length elapsed elapsedtime calendarduration 지속시간 소요시간 기간 dauer \
                 duree",
                "ttr mttr toresolve timetoresolve timetorepair torepair timetorestore timetorecover \
                 timetoresolution repair repairtime recoverytime resolutiontime resolvetime 복구시간 \
                 수리시간 조치시간 처리시간 복구소요시간 reparaturzeit",
            ],
            Role::Node => &[
                "host hostname node nodename nodenum nodenumber nodeno server servername fqdn 호스트 \
                 호스트명 호스트이름 노드 노드명 서버 서버명 서버이름 knoten rechner serveur hote noeud \
                 nœud nomduserveur nomdhote",
                "hostid nodeid serverid hosts hostnames servers machine machinename instance \
                 instanceid device devicename computer computername vm vmname ci ciname cmdbci \
                 configurationitem asset assetname 장비 장비명 gerat maschine equipement",
                "nodes system systemname resource ip ipaddress 대상 시스템 시스템명",
            ],
            Role::Cause => &[
                "cause rootcause causecategory rootcausecategory causecode 원인 근본원인 원인분류 \
                 원인구분 ursache causeracine",
                "reason category class 사유 유형 분류 grund kategorie categorie motif raison",
                "type kind issuetype changetype 구분 종류 typ art nature",
            ],
            Role::Planned => &[
                "planned isplanned scheduled isscheduled unplanned isunplanned unscheduled \
                 plannedunplanned plannedmaintenance ismaintenance 계획 계획여부 계획작업 \
                 계획작업여부 geplant ungeplant planifie planifiee",
                "maintenance wartung 점검여부",
            ],
            Role::Severity => &[
                "impact severity 심각도 영향도 영향 schweregrad auswirkung gravite severite",
                "status",
            ],
            Role::Status => &["status state 상태 처리상태 zustand statut etat"],
            Role::State => &[
                "newstate newstatus tostate tostatus",
                "state status event eventtype statetype hoststate hoststatus 상태 \
                 이벤트 zustand statut etat",
                "up isup down isdown online offline available reachable healthy success ok result \
                 action transition type statuscode httpstatus httpcode responsecode code 결과",
            ],
            Role::Service => &[
                "service servicename 서비스 서비스명 dienst",
                "monitor monitorname friendlyname check checkname component url website target \
                 probe probename probelocation checklocation",
            ],
            Role::Class => &[
                "priority priorityname prio urgency level env environment stage 우선순위 긴급도 등급 \
                 prioritat dringlichkeit priorite urgence statetype problem trigger alertname alarmname",
            ],
            Role::OneCause => &[
                "facilities hardware humanerror network undetermined software power environment \
                 unknown other maintenance 하드웨어 소프트웨어 네트워크 전원 기타 netzwerk strom \
                 materiel logiciel reseau",
            ],
        }
    }

    /// The option that names its column, and the value of that option.
    pub fn option(self, options: &ReadOptions) -> (&'static str, Option<&str>) {
        let names = &options.columns;
        let (option, name) = match self {
            Role::Start => ("start_column", &names.start),
            Role::End => ("end_column", &names.end),
            Role::Duration => ("duration_column", &names.duration),
            Role::Node => ("node_column", &names.node),
            Role::Cause => ("cause_column", &names.cause),
            Role::Planned => ("planned_column", &names.planned),
            Role::Severity => ("severity_column", &names.severity),
            Role::State => ("state_column", &names.state),
            Role::Status | Role::Service | Role::Class | Role::OneCause => ("", &None),
        };
        (option, name.as_deref())
    }
}

/// The name of a column, and what it says about the cells: `Downtime (min)`, `start_utc`.
#[derive(Clone, Debug)]
pub(crate) struct Header {
    pub name: String,
    /// The name without its unit, zone and format, in lower case and without spaces or accents.
    key: String,
    /// The offsets in `key` at which words end.
    ends: Vec<usize>,
    pub unit_s: Option<f64>,
    pub zone: Option<Zone>,
    pub date_order: Option<DateOrder>,
    pub is_minutes_and_seconds: bool,
}

impl Header {
    pub fn new(name: &str) -> Header {
        let custom = name.strip_prefix("Custom field (");
        let bare = custom
            .and_then(|bare| bare.strip_suffix(')'))
            .unwrap_or(name);
        let (outside, inside) = bare.split_once(['(', '[', '（']).unwrap_or((bare, ""));
        let inside = inside.trim_matches([')', ']', '）', ' ', '.']);
        let mut words = words(outside);
        let is_zone = |word: &mut String| word.len() == 3 && Zone::named(word).is_some();
        let zone = words.pop_if(is_zone);
        let zone = zone.or((!inside.is_empty()).then(|| inside.to_owned()));
        // These are also parts of names: `Heure de début`, `장애 시간`.
        let is_name = |word: &str| ["heure", "시간", "일", "day", "tag", "d"].contains(&word);
        let unit_of = |word: &str| duration::unit_s(word).filter(|unit_s| *unit_s <= 86_400.0);
        let is_unit = |word: &String| !is_name(word) && unit_of(word).is_some();
        let unit = words.iter().position(is_unit).map(|at| words.remove(at));
        let unit = unit.as_deref().or(inside.rsplit(' ').next());
        let format: String = folded(inside).filter(|c| c.is_alphabetic()).collect();
        let orders = [
            ("ddmm", DateOrder::Dmy),
            ("ttmm", DateOrder::Dmy),
            ("jjmmaa", DateOrder::Dmy),
            ("mmdd", DateOrder::Mdy),
            ("yymm", DateOrder::Ymd),
        ];
        let order = orders.iter().find(|(start, _)| format.starts_with(start));
        let ends = words.iter().scan(0, |end, word| {
            *end += word.len();
            Some(*end)
        });
        Header {
            name: name.to_owned(),
            ends: ends.collect(),
            key: words.concat(),
            unit_s: unit.and_then(unit_of),
            zone: zone.and_then(|name| Zone::named(&name)),
            date_order: order.map(|(_, order)| *order),
            is_minutes_and_seconds: ["mmss", "mss", "minsec"].contains(&format.as_str()),
        }
    }

    /// How well the name fits a role: the lower, the better.
    pub fn rank(&self, role: Role) -> Option<usize> {
        let key = self.key.as_str();
        if key.is_empty() || key.len() > 60 {
            return (key.is_empty() && role == Role::Duration && self.unit_s.is_some())
                .then_some(4);
        }
        let is_time = matches!(role, Role::Start | Role::End);
        let (plain, qualified): (&[&str], &[&str]) = match role {
            Role::Start | Role::End => (&[FILLERS, OF_TIME], &[FILLERS, OF_TIME, OF_OUTAGE]),
            Role::Duration | Role::Node | Role::Cause => (&[FILLERS], &[FILLERS, OF_OUTAGE]),
            Role::Severity | Role::Status => (&[], &["incident"]),
            Role::State => (&[], &["event current"]),
            _ => (&[], &[]),
        };
        let mut ranks = role.names().iter().enumerate().filter_map(|(tier, names)| {
            let is_among = |qualifiers: &[&str]| {
                let fits = |(at, name): (usize, &str)| {
                    let end = at + name.len();
                    // Short words are found in too many others, as `up` in `updated`.
                    (name.len() > 2 || self.is_word(at..end))
                        && self.is_made_of(0..at, qualifiers)
                        && self.is_made_of(end..key.len(), qualifiers)
                };
                names
                    .split_whitespace()
                    .any(|name| key.match_indices(name).any(fits))
            };
            // `Outage start` comes before `Start`.
            let is_of_outage = || is_time && tier == 0 && !is_among(plain);
            is_among(qualified).then(|| if is_of_outage() { 0 } else { tier + 1 })
        });
        let is_plain_time = || {
            let has_time = OF_TIME.split_whitespace().any(|word| key.contains(word));
            role == Role::Start && has_time && self.is_made_of(0..key.len(), qualified)
        };
        ranks
            .next()
            .or_else(|| is_plain_time().then_some(PLAIN_TIME))
    }

    fn is_word(&self, part: Range<usize>) -> bool {
        (part.start == 0 || self.ends.contains(&part.start)) && self.ends.contains(&part.end)
    }

    /// Whether a part of the key is a sequence of words from some lists.
    fn is_made_of(&self, part: Range<usize>, lists: &[&str]) -> bool {
        let text = &self.key[..part.end];
        let mut is_reached = vec![false; part.end + 1];
        is_reached[part.start] = true;
        for at in part.clone() {
            if is_reached[at] {
                let words = lists.iter().flat_map(|list| list.split_whitespace());
                for word in words.filter(|word| text[at..].starts_with(word)) {
                    is_reached[at + word.len()] |= word.len() > 1 || self.is_word(at..at + 1);
                }
            }
        }
        is_reached[part.end]
    }

    /// Whether this is the column that the user means by a name.
    pub fn is_named(&self, name: &str) -> bool {
        let letters = |text: &str| -> String {
            folded(text)
                .filter(|c| !" _-".contains(*c) && !c.is_whitespace())
                .collect()
        };
        !self.name.is_empty() && letters(&self.name) == letters(name)
    }
}

/// The words of `Prob Started`, `opened_at` or `startsAt`.
pub(crate) fn words(text: &str) -> Vec<String> {
    let mut spaced = String::new();
    for letter in text.chars() {
        if letter.is_uppercase() && spaced.ends_with(char::is_lowercase) {
            spaced.push(' ');
        }
        spaced.push(letter);
    }
    let lowercase: String = folded(&spaced).collect();
    let words = lowercase.split(|c: char| !c.is_alphanumeric());
    words
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}
