// Damage, repairs and scrubs on the card of a node.
import { diskUsage } from "./disk.js";
import { bytes, count, duration, element, whole } from "./text.js";

const MOST_GROUPS = 6;
const MAX_RANGES = 3;

const repairsOf = (state, node) => state.repairs.find((repairs) => repairs.node === node.node);

function places(damages) {
  return [...Map.groupBy(damages, (damage) => damage.part)].map(([part, ofPart]) => {
    const groups = [...new Set(ofPart.map((damage) => damage.group))].filter((group) => group !== null);
    if (groups.length === 0) return `its ${part}`;
    const named = `group${groups.length === 1 ? "" : "s"} ${groups.sort((a, b) => a - b).join(", ")}`;
    return `its ${part} of ${groups.length > MOST_GROUPS ? count(groups.length, "group") : named}`;
  }).join(" and ");
}

/** @param {{keys: string, lost: boolean}[]} ranges The corrupt key ranges of a node, the lost ones first. */
function keyRanges(ranges) {
  return [
    ...ranges.slice(0, MAX_RANGES).map(({ keys, lost }) =>
      element("p", lost ? "bad" : "warning", `${lost ? "No intact copy" : "Under repair"}: ${keys}.`)),
    ranges.length > MAX_RANGES && element("p", "warning", `And ${ranges.length - MAX_RANGES} more. See "apex status".`),
  ];
}

/** What is wrong with a node: a paragraph each. */
export function troubles(state, node) {
  const damages = repairsOf(state, node)?.damages ?? [];
  const stuck = damages.filter((damage) => damage.stuck);
  const others = damages.filter((damage) => !damage.stuck);
  const lags = state.repairs.some((repairs) => repairs.laggingPeers.includes(node.node));
  return [
    others.length > 0 && element("p", "warning", `It is repairing damage in ${places(others)}.`),
    stuck.length > 0 &&
      element("p", "bad", `It can't repair ${places(stuck)}. If nodes are down, start them. See "apex explain".`),
    ...keyRanges(repairsOf(state, node)?.ranges ?? []),
    repairsOf(state, node)?.diskHangs && element("p", "bad", "Its disk hangs, so it stores no writes. Check the device."),
    node.lagging && element("p", "warning", `It has not caught up with its leader. Entries behind: ${whole(node.behind)}.`),
    lags && element("p", "warning", "It can't keep up with its leader. Check its disk and link."),
  ].filter(Boolean);
}

/** The last scrub of a node, how much it has repaired, its disk, tables and overflow: a paragraph each, or none. */
export function upkeep(state, node) {
  const repairs = repairsOf(state, node);
  if (!repairs) return [];
  const percent = Math.floor(100 * repairs.scrubReadBytes / Math.max(1, repairs.scrubTotalBytes));
  const seconds = Math.max(1, Math.round(repairs.scrubAgeMillis / 1000));
  const parts = [
    repairs.scrubAgeMillis === null ? "Not scrubbed yet" : `Scrubbed ${duration(seconds)} ago`,
    repairs.scrubbing && `scrub at ${percent}%`,
    repairs.repaired > 0 && `${count(repairs.repaired, "damage")} repaired`,
  ];
  const tables = repairs.tables > 0 &&
    `${bytes(repairs.tableBytes)} in ${count(repairs.tables, "table")} · ${count(repairs.tableRuns, "run")} · cache ${bytes(repairs.cacheBytes)}`;
  const overflow = repairs.overflowBytes > 0 && `${bytes(repairs.overflowBytes)} beyond its memory`;
  const writable = repairs.writableBytes >= 0 && `${bytes(repairs.writableBytes)} of disk left for writes`;
  const lines = [writable, tables, overflow, parts.filter(Boolean).join(" · ")].filter(Boolean).map((text) => element("p", "", element("small", "", text)));
  return [...diskUsage(repairs.diskUsageBytes), ...lines];
}
