// What happened between two states of the cluster. `kind` is "reads" or "writes".
import { sum } from "./text.js";

export const detailOf = (state, node) => state.details.find((detail) => detail.node === node.node);

/** Nodes that answered both times. A restart sets the counters to 0, so such a node is left out. */
function pairs(before, now) {
  return now.nodes
    .map((node) => [before.nodes.find((old) => old.node === node.node), node])
    .filter(([old, node]) => node.bootCounter === old?.bootCounter && node.upMillis > old?.upMillis);
}

/** Requests per second, by each node's own clock. Null if no node can tell. */
export function rate(before, now, kind) {
  const rates = pairs(before, now)
    .map(([old, node]) => (1000 * (node[kind] - old[kind])) / (node.upMillis - old.upMillis));
  return rates.length > 0 ? sum(rates) : null;
}

/** In seconds, interpolated within a bucket as Prometheus does. Null if there was no request. */
export function percentile(before, now, kind, share) {
  const details = pairs(before, now)
    .map(([old, node]) => [detailOf(before, old), detailOf(now, node)])
    .filter(([old, detail]) => old && detail);
  const bounds = [0, ...now.boundsSeconds];
  const counts = bounds.map((_, i) => sum(details.map(([old, detail]) => detail[kind][i] - old[kind][i])));
  let rank = share * sum(counts);
  for (const [i, count] of counts.entries()) {
    if (count > 0 && rank <= count) {
      const width = (bounds[i + 1] ?? bounds[i]) - bounds[i];
      return bounds[i] + (width * rank) / count;
    }
    rank -= count;
  }
  return null;
}
