// The data of the page, its language, and numbers in that language.
const read = (id) => JSON.parse(document.getElementById(id).textContent);
const data = read("data");
const strings = read("strings");
const root = document.documentElement;
const state = { language: root.lang in strings.language ? root.lang : "en", service: null, verdict: null };
const YEAR_S = 8766 * 3600;

const summary = () => data.summary[state.language];
const own = (table, key) => (table && Object.hasOwn(table, key) ? table[key] : key);
// A text of a saved result in the language of the page.
const phrase = (text) => own(state.language === "ko" ? data.korean : data.english, text);
const label = (service) => own(summary().labels, service);
const quoted = (service) => `\u201c${label(service)}\u201d`;
// In Korean, a leading Latin letter belongs to a name.
const capitalised = (text) => (state.language === "en" ? text.charAt(0).toUpperCase() + text.slice(1) : text);
const word = (key, ...values) => {
  const entry = strings[key];
  const text = entry ? (entry[state.language] ?? entry.en) : key;
  return text.replace(/\{(\d)\}/g, (_, i) => values[i] ?? "");
};
const known = (key) => word(key.replaceAll(" ", "_"));
const digits = (x, n = 3) => {
  if (!Number.isFinite(x)) return "\u221e";
  if (x === 0) return "0";
  const places = Math.max(0, n - 1 - Math.floor(Math.log10(Math.abs(x))));
  return x.toLocaleString(state.language, { maximumFractionDigits: Math.min(places, 12), useGrouping: true });
};
const UNITS = [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"], [0.001, "ms"]];
const unitOf = (s) => UNITS.find(([size]) => Math.abs(s) >= size) ?? UNITS[3];
const time = (s, n = 2) => {
  if (s === null || s === undefined) return "\u2013";
  const [size, unit] = unitOf(s);
  return word("unit_" + unit, digits(s / size, n));
};
// A time in a timeline.
const clock = (s) => {
  if (s < 60) return word("unit_s", s.toFixed(2));
  const two = (x) => String(Math.floor(x)).padStart(2, "0");
  const days = Math.floor(s / 86400);
  const rest = `${Math.floor((s % 86400) / 3600)}:${two((s % 3600) / 60)}:${two(s % 60)}`;
  return days ? `${word("unit_d", days)} ${rest}` : rest;
};
const percent = (share, n = 2) => (share > 0 && share < 1e-4 ? "< 0.01%" : `${digits(100 * share, n)}%`);
// Two significant digits of the unavailability.
const availability = (u) => {
  const places = u > 0 ? Math.min(12, Math.max(1, 1 - Math.floor(Math.log10(u)) - 2)) : 4;
  // Rounded down, so that it never promises too much.
  const scale = 10 ** places;
  return `${(Math.floor(100 * (1 - u) * scale + 1e-6) / scale).toFixed(places)}%`;
};
// Both ends in the unit of the larger one.
const range = (low, high) => {
  const [size, unit] = unitOf(high);
  const places = high > 0 ? Math.max(0, 2 - Math.floor(Math.log10(high / size))) : 0;
  const one = (s) => (s / size).toLocaleString(state.language, { maximumFractionDigits: places });
  return word("unit_" + unit, word("from_to", one(low), one(high)));
};
// Where no downtime was observed, or the interval is very wide, only its upper end is known.
const isBound = (u) => u.estimate === 0 ? u.high > 0 : u.high - u.low > 2 * u.estimate;
const downtime = (u) => (isBound(u) ? `< ${time(u.high * YEAR_S)}` : time(u.estimate * YEAR_S));
const upTime = (u) => (isBound(u) ? `> ${availability(u.high)}` : availability(u.estimate));
// A forecast as downtime per year, with two digits at each end.
const spread = ({ low, high }) => word("from_to", ...[low, high].map((u) => time(u * YEAR_S)));
// Rounded down, as the availability is.
const nines = (u) => (u > 1e-12 ? (Math.floor(-10 * Math.log10(u) + 1e-9) / 10).toFixed(1) : "> 12");
