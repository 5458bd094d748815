// The data of the page, its language, and the times on axes and in timelines.
const read = (id) => JSON.parse(document.getElementById(id).textContent);
const data = read("data");
const strings = read("strings");
const root = document.documentElement;
const state = { language: root.lang in strings.language ? root.lang : "en", service: null, verdict: null };
const YEAR_S = 8766 * 3600;

const summary = () => data.summary[state.language];
// A study has none.
const sections = () => data.sections?.[state.language];
const lookupOrKey = (table, key) => (table && Object.hasOwn(table, key) ? table[key] : key);
// A text of a saved result in the language of the page.
const phrase = (text) => lookupOrKey(state.language === "ko" ? data.korean : data.english, text);
const label = (service) => lookupOrKey(summary().labels, service);
const quoted = (service) => `\u201c${label(service)}\u201d`;
// In Korean, a leading Latin letter belongs to a name.
const capitalised = (text) => (state.language === "en" ? text.charAt(0).toUpperCase() + text.slice(1) : text);
// A localised string, with `values` in place of {0}, {1} and so on.
const word = (key, ...values) => {
  const entry = strings[key];
  const text = entry ? (entry[state.language] ?? entry.en) : key;
  return text.replace(/\{(\d)\}/g, (_, i) => values[i] ?? "");
};
const stateWord = (key) => word(key.replaceAll(" ", "_"));
const digits = (x, n) => {
  if (!Number.isFinite(x)) return "\u221e";
  if (x === 0) return "0";
  const places = Math.max(0, n - 1 - Math.floor(Math.log10(Math.abs(x))));
  return x.toLocaleString(state.language, { maximumFractionDigits: Math.min(places, 12), useGrouping: true });
};
const UNITS = [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"], [0.001, "ms"]];
const unitOf = (s) => UNITS.find(([size]) => Math.abs(s) >= size) ?? UNITS[3];
const time = (s) => {
  if (s === null || s === undefined) return "\u2013";
  const [size, unit] = unitOf(s);
  return word("unit_" + unit, digits(s / size, 2));
};
// A time in a timeline.
const clock = (s) => {
  if (s < 60) return word("unit_s", s.toFixed(2));
  const two = (x) => String(Math.floor(x)).padStart(2, "0");
  const days = Math.floor(s / 86400);
  const rest = `${Math.floor((s % 86400) / 3600)}:${two((s % 3600) / 60)}:${two(s % 60)}`;
  return days ? `${word("unit_d", days)} ${rest}` : rest;
};
