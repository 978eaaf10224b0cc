// Disk usage, repairs and scrubs on the card of a node.
import { diskUsage } from "./disk.js";
import { bytes, count, duration, element } from "./text.js";

/** The last scrub of a node, how much it has repaired, its disk, tables and overflow: a paragraph each, or none. */
export function upkeep(state, node) {
  const repairs = state.repairs[node.node];
  if (!repairs) return [];
  const percent = Math.floor(100 * repairs.scrubReadBytes / Math.max(1, repairs.scrubTotalBytes));
  const seconds = Math.max(1, Math.round(repairs.scrubAgeMillis / 1000));
  const parts = [
    repairs.scrubAgeMillis === undefined ? "Not scrubbed yet" : `Scrubbed ${duration(seconds)} ago`,
    repairs.scrubbing && `scrub at ${percent}%`,
    repairs.damagesRepaired > 0 && `${count(repairs.damagesRepaired, "damage")} repaired`,
  ];
  const tables = repairs.tables > 0 &&
    `${bytes(repairs.tableBytes)} in ${count(repairs.tables, "table")} · ${count(repairs.tableRuns, "run")} · cache ${bytes(repairs.cacheBytes)}`;
  const overflow = repairs.overflowBytes > 0 && `${bytes(repairs.overflowBytes)} beyond its memory`;
  const writable = repairs.writableBytes >= 0 && `${bytes(repairs.writableBytes)} of disk left for writes`;
  const lines = [writable, tables, overflow, parts.filter(Boolean).join(" · ")].filter(Boolean).map((text) => element("p", "", element("small", "", text)));
  return [...diskUsage(repairs.diskUsageBytes), ...lines];
}
