// Asks the node for the cluster's state once a second, and shows it.
import { Chart, LINEAR, LOGARITHMIC } from "./charts.js";
import { showCluster, showLoss } from "./cluster.js";
import { allowWrites, startConsole } from "./console.js";
import { showKeyspaces } from "./keyspaces.js";
import { percentile, rate } from "./rates.js";
import { byId, count, duration, short } from "./text.js";

const PERIOD_MILLIS = 1000;
/** Longer than the node keeps a state, so that the same one never comes twice. */
const LEAST_PAUSE_MILLIS = 250;
const PATIENCE_MILLIS = 5000;

const RATES = [
  { label: "reads", kind: "reads", filled: true },
  { label: "writes", kind: "writes", filled: true },
];
const PERCENTILES = [
  { label: "read p50", kind: "reads", share: 0.5 },
  { label: "p99", kind: "reads", share: 0.99, dashed: true },
  { label: "write p50", kind: "writes", share: 0.5 },
  { label: "p99", kind: "writes", share: 0.99, dashed: true },
];

const throughput = new Chart("throughput", short, LINEAR, RATES);
const latency = new Chart("latency", duration, LOGARITHMIC, PERCENTILES);

function setDark(dark) {
  document.documentElement.dataset.theme = dark ? "dark" : "light";
  throughput.draw();
  latency.draw();
}

function startTheme() {
  const system = matchMedia("(prefers-color-scheme: dark)");
  system.addEventListener("change", () => setDark(system.matches));
  byId("theme").addEventListener("click", () => setDark(document.documentElement.dataset.theme !== "dark"));
  setDark(system.matches);
}

/** Null if the node does not answer. */
const fetchState = () => fetch("dashboard/state", { signal: AbortSignal.timeout(PATIENCE_MILLIS) })
  .then((answer) => (answer.ok ? answer.json() : null))
  .catch(() => null);

async function follow(before) {
  const began = performance.now();
  const now = await fetchState();
  setTimeout(follow, Math.max(LEAST_PAUSE_MILLIS, began + PERIOD_MILLIS - performance.now()), now ?? before);
  if (now) {
    showCluster(now);
    showKeyspaces(now);
    allowWrites(now.admin);
    byId("measured").textContent = `measured inside ${now.details.length} of ${count(now.nodes.length, "node")}`;
  } else {
    showLoss(before);
  }
  const comparable = now && now.cluster === before?.cluster;
  throughput.add(comparable ? RATES.map(({ kind }) => rate(before, now, kind)) : []);
  latency.add(comparable ? PERCENTILES.map(({ kind, share }) => percentile(before, now, kind, share)) : []);
}

startTheme();
startConsole();
follow(null);
