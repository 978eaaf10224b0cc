// Shows the history and quorum keyspaces, if the cluster has any.
import { byId, bytes, count, duration, element, fill, short, sum, whole } from "./text.js";

/** From here on, a clock's distance is marked. A message alone can take a part of it. */
const SKEWED_MILLIS = 500;

const cell = (text, isWarning = false) => element("td", isWarning ? "warning" : "", text);
const row = (...cells) => element("tr", "", ...cells);
const table = (titles, rows) => element("table", "",
  element("thead", "", row(...titles.map((title) => element("th", "", title)))),
  element("tbody", "", ...rows));

function keyspaceRow(keyspace, servers) {
  const total = (field) => sum(keyspace.nodes.map((node) => node[field]));
  const oldest = Math.max(0, ...keyspace.nodes.map((node) => node.oldestTombstoneMillis));
  return row(
    keyspace.partitionsWithoutQuorum > 0
      ? element("td", "bad", `${keyspace.name}: no quorum for ${count(keyspace.partitionsWithoutQuorum, "partition")}`)
      : cell(keyspace.name),
    cell(`${keyspace.copies} / ${keyspace.read} / ${keyspace.write}${keyspace.sloppy ? ", sloppy" : ""}`),
    cell(`${keyspace.nodes.length} of ${servers}`, keyspace.nodes.length < servers),
    cell(whole(total("keys"))),
    cell(whole(total("tombstones"))),
    cell(oldest > 0 ? duration(oldest / 1000) : "–"),
    cell(whole(total("hints")), total("hints") > 0),
    cell(whole(total("differingCopies")), total("differingCopies") > 0));
}

function clockCell(millis) {
  if (millis === null) return cell("not heard", true);
  const text = millis === 0 ? "equal" : `${duration(Math.abs(millis) / 1000)} ${millis > 0 ? "ahead" : "behind"}`;
  return cell(text, Math.abs(millis) >= SKEWED_MILLIS);
}

const nodeRow = (node) => row(
  cell(`Node ${node.node}`),
  ...[node.reads, node.writes, node.sloppy, node.readRepairs, node.failed].map((number) => cell(whole(number))),
  clockCell(node.clockAheadMillis));

function historyRow(keyspace) {
  const isKnown = keyspace.revision !== undefined;
  const note = keyspace.loading ? ": importing" : isKnown ? "" : ": no answer from the leader";
  const sizes = isKnown
    ? [whole(keyspace.keys), bytes(keyspace.bytes), whole(keyspace.revision), keyspace.compacted > 0 ? whole(keyspace.compacted) : "never"]
    : ["–", "–", "–", "–"];
  return row(
    cell(keyspace.name + note, note !== ""),
    ...[...sizes, short(keyspace.readsPerSecond), short(keyspace.writesPerSecond)].map((text) => cell(text)));
}

export function showKeyspaces(state) {
  if (!state.quorum) return; // the node did not tell in time
  const histories = state.quorum.keyspaces.filter((keyspace) => keyspace.kind === "history");
  byId("histories").hidden = histories.length === 0;
  fill("history-table", [
    table(["Keyspace", "Keys", "Size", "Revision", "Compacted at", "Reads/s", "Writes/s"], histories.map(historyRow)),
  ]);
  const keyspaces = state.quorum.keyspaces.filter((keyspace) => keyspace.kind === "quorum");
  byId("keyspaces").hidden = keyspaces.length === 0;
  byId("keyspaces-told").textContent = `sums over the copies on ${count(state.quorum.nodes.length, "node")}`;
  fill("keyspace-tables", [
    table(["Keyspace", "N / R / W", "Nodes", "Keys", "Tombstones", "Oldest tombstone", "Waiting hints", "Copies that may differ"],
      keyspaces.map((keyspace) => keyspaceRow(keyspace, state.nodes.length))),
    table(["Coordinated by", "Reads", "Writes", "Sloppy", "Read repairs", "No quorum", `Clock, from node ${state.node}`],
      state.quorum.nodes.map(nodeRow)),
  ]);
}
