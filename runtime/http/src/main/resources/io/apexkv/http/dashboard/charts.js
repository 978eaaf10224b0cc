// A chart of the last minutes, drawn by uPlot.
import { byId, clock } from "./text.js";

const KEPT_SECONDS = 300;
const LEAST_SECONDS = 60;
const HEIGHT = 210;

/** A function, so that uPlot asks again after the theme has changed. */
const colour = (name, alpha = "") => () =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim() + alpha;

const axis = (more) => ({
  stroke: colour("quiet"),
  grid: { stroke: colour("line"), width: 1 },
  ticks: { show: false },
  font: "11px system-ui, sans-serif",
  ...more,
});

/** A value between two gaps has no line, so it needs a dot. */
const lonePoints = (plot, line) =>
  plot.data[line].flatMap((value, i, all) => (value != null && all[i - 1] == null && all[i + 1] == null ? [i] : []));

const series = (format) => ({ label, kind, dashed, filled }) => ({
  label,
  stroke: colour(kind),
  fill: filled ? colour(kind, "1f") : undefined,
  width: dashed ? 1.25 : 2,
  dash: dashed ? [4, 3] : undefined,
  points: { show: false, filter: lonePoints },
  value: (plot, pointedAt, line, index) => {
    const value = index == null ? plot.data[line]?.at(-1) : pointedAt;
    return value == null ? "–" : format(value);
  },
});

export const LINEAR = { y: { range: (_, least, most) => [0, Math.max(1.1 * most, 4)] } };

const DECADES = [1e-6, 1e-5, 1e-4, 1e-3, 1e-2, 0.1, 1, 10];

/** For seconds. On a linear scale, one election would flatten everything else. */
export const LOGARITHMIC = {
  y: {
    distr: 3,
    range: (_, least, most) => [
      DECADES.findLast((decade) => decade <= Math.min(least ?? 1, 1e-4)) ?? DECADES[0],
      DECADES.find((decade) => decade >= Math.max(most, 1e-2)),
    ],
  },
  axis: {
    splits: (_, index, least, most) => DECADES.filter((decade) => decade >= least && decade <= most),
    filter: (_, ticks) => ticks,
  },
};

export class Chart {
  constructor(id, format, scale, lines) {
    this.box = byId(id);
    this.columns = [[], ...lines.map(() => [])];
    const size = () => ({ width: this.box.clientWidth, height: HEIGHT });
    const options = {
      ...size(),
      cursor: { y: false, drag: { x: false } },
      legend: {
        markers: {
          stroke: (_, line) => `var(--${lines[line - 1].kind})`,
          dash: (_, line) => (lines[line - 1].dashed ? "dotted" : "solid"),
        },
      },
      scales: {
        x: { range: () => this.#period() },
        y: scale.y,
      },
      axes: [
        axis({ size: 28, space: 90, values: (_, ticks) => ticks.map((seconds) => clock(1000 * seconds)) }),
        axis({ size: 58, space: 40, values: (_, ticks) => ticks.map((tick) => format(tick)), ...scale.axis }),
      ],
      series: [{}, ...lines.map(series(format))],
    };
    this.plot = new uPlot(options, this.columns, this.box);
    new ResizeObserver(() => requestAnimationFrame(() => this.plot.setSize(size()))).observe(this.box);
  }

  #period() {
    const end = this.columns[0].at(-1) ?? Date.now() / 1000;
    return [Math.min(this.columns[0][0] ?? end, end - LEAST_SECONDS), end];
  }

  /** Adds one value to each line. A missing value leaves a gap. */
  add(values) {
    const [times, ...lines] = this.columns;
    times.push(Date.now() / 1000);
    lines.forEach((line, i) => line.push(values[i] ?? null));
    while (times[0] < times.at(-1) - KEPT_SECONDS) {
      this.columns.forEach((column) => column.shift());
    }
    this.box.classList.toggle("empty", !lines.flat().some(Boolean));
    this.draw();
  }

  draw() {
    this.plot.setData(this.columns);
  }
}
