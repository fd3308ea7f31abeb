// Numbers, sizes and times as text, in the units of the commands.

const NUMBERS = new Intl.NumberFormat("en");
const TIMES = new Intl.DateTimeFormat("sv", {dateStyle: "short", timeStyle: "medium"});  // 2027-01-31 14:05:09

// Sorts gpu9 before gpu10.
export const byName = new Intl.Collator("en", {numeric: true}).compare;

export const number = value => NUMBERS.format(value);
export const count = (value, one, many = one + "s") => `${number(value)} ${value === 1 ? one : many}`;
export const sum = (rows, valueOf) => rows.reduce((total, row) => total + (valueOf(row) ?? 0), 0);
export const percent = value => value === null || value === undefined ? "unknown" : `${value === 100 ? 100 : value.toFixed(1)}\u00a0%`;
export const size = bytes => scaled(bytes, 1024, ["B", "KiB", "MiB", "GiB", "TiB", "PiB"], 2);
export const rate = bytes => scaled(bytes, 1000, ["B/s", "kB/s", "MB/s", "GB/s", "TB/s"], 1);
export const date = at => TIMES.format(at * 1000);
export const ago = seconds => `${duration(Math.max(0, Math.round(seconds)))}\u00a0ago`;
export const joined = (...parts) => parts.filter(Boolean).join(", ");

function scaled(value, step, units, digits) {
  let unit = 0;
  for (; value >= step && unit < units.length - 1; ++unit) value /= step;
  return `${value.toFixed(unit ? digits : 0)}\u00a0${units[unit]}`;
}

export function duration(seconds) {
  if (seconds < 100) return `${seconds < 10 ? Math.round(seconds * 10) / 10 : Math.round(seconds)}\u00a0s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 100) return `${minutes}\u00a0min`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return `${hours}\u00a0h\u00a0${String(minutes % 60).padStart(2, "0")}\u00a0min`;
  return `${Math.floor(hours / 24)}\u00a0d\u00a0${hours % 24}\u00a0h`;
}
