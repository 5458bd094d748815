// The texts of the vote meters, the messages and the enclosures.

const en = {
  meters: "Votes",
  votes: (votes: number, total: number, needed: number) =>
    `${votes} of ${total} ${total === 1 ? "vote" : "votes"}, ${needed} needed`,
  each: (sides: number) => `${sides} sides, each`,
  quorate: "quorum",
  inquorate: "no quorum",
  withheld: "but no quorum",
  legend: "Legend",
  messages: {
    heartbeat: "heartbeat",
    vote: "vote request",
    request: "request",
    failed: "failed request",
  },
  animate: "Animate",
  outcomes: { served: "served", some: "some fail", writes: "writes fail", all: "requests fail" },
  domains: { zone: "zone", region: "region", shock: "group" } as Record<string, string>,
  all_off: (name: string) => `Power off every node of ${name}`,
  all_on: (name: string) => `Power on every node of ${name}`,
  address: "Virtual IP",
  address_twice: "Virtual IP, twice",
  fence: { name: "Fence device", idle: "ready", during: "cutting power", after: "power cut" },
  utilisation: "Utilisation",
  no_links: "There are too many links to draw. Select a node to disconnect it.",
};

const ko: typeof en = {
  meters: "투표 현황",
  votes: (votes, total, needed) => `${total}표 중 ${votes}표, ${needed}표 필요`,
  each: (sides) => `${sides}개 그룹 각각`,
  quorate: "쿼럼 있음",
  inquorate: "쿼럼 없음",
  withheld: "그래도 쿼럼 없음",
  legend: "범례",
  messages: { heartbeat: "하트비트", vote: "투표 요청", request: "요청", failed: "실패한 요청" },
  animate: "애니메이션",
  outcomes: { served: "요청 성공", some: "일부 실패", writes: "쓰기 실패", all: "요청 실패" },
  domains: { zone: "가용 영역", region: "리전", shock: "그룹" },
  all_off: (name) => `${name}의 모든 노드 끄기`,
  all_on: (name) => `${name}의 모든 노드 켜기`,
  address: "가상 IP",
  address_twice: "가상 IP 중복",
  fence: { name: "펜싱 장치", idle: "대기", during: "전원 차단 중", after: "전원 차단됨" },
  utilisation: "사용률",
  no_links: "링크가 너무 많아 표시하지 않습니다. 링크를 끊으려면 노드를 선택하세요.",
};

export const TEXTS = { en, ko };
