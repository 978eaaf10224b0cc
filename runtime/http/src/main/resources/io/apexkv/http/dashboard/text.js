// Elements and numbers. Text from the cluster is never read as HTML.

export const byId = (id) => document.getElementById(id);

export function element(tag, className, ...children) {
  const made = document.createElement(tag);
  made.className = className;
  made.append(...children);
  return made;
}

/** Leaves unchanged content alone, so that selected text stays selected. */
export function fill(id, children) {
  const old = byId(id).children;
  if (old.length !== children.length || children.some((child, i) => !child.isEqualNode(old[i]))) {
    byId(id).replaceChildren(...children);
  }
}

export const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
export const whole = new Intl.NumberFormat("en").format;
export const short = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 }).format;
export const count = (number, thing) => `${whole(number)} ${thing}${number === 1 ? "" : "s"}`;
export const clock = (millis) => new Date(millis).toLocaleTimeString("en-GB");

/** In the largest unit that is not larger than the number. */
function scaled(number, digits, units) {
  const all = Object.entries(units);
  const [unit, size] = all.findLast(([, size]) => size <= number) ?? all[0];
  return `${Number((number / size).toPrecision(digits))} ${unit}`;
}

export const bytes = (number) => scaled(number, 3, { B: 1, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 });
export const duration = (seconds) => scaled(seconds, 2, { µs: 1e-6, ms: 1e-3, s: 1, min: 60, h: 3600, d: 86400 });
