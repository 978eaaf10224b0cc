// Shows nodes, leaders, the ring and logs.
import { detailOf } from "./rates.js";
import { troubles, upkeep } from "./repairs.js";
import { ringLegend, ringPicture } from "./ring.js";
import { byId, bytes, clock, count, duration, element, fill, sum, whole } from "./text.js";

const TONES = { WARN: "warning", ERROR: "bad" };

/** By node. The messages of a node stay when it stops answering. */
const messages = new Map();

/** By group: the leading node, or 0. A node that leads an old term does not count. */
function leadersOf(nodes) {
  const replicas = nodes.flatMap((node) => (node.groups ?? []).map((group) => ({ ...group, node: node.node })));
  const leaders = new Map();
  for (const [group, ofGroup] of Map.groupBy(replicas, (replica) => replica.group)) {
    const term = Math.max(...ofGroup.map((replica) => replica.term));
    leaders.set(group, ofGroup.find((replica) => replica.role === "leader" && replica.term === term)?.node ?? 0);
  }
  return leaders;
}

const shortages = (node) => [
  node.diskFull && "The disk is full.",
  node.logBytes >= node.logBudgetBytes && "The log is full.",
  node.groups?.some((group) => group.memoryFull) && "The memory is full.",
].filter(Boolean);

/** The certificates that expire soon, or have expired. */
const certificates = (state, node) => detailOf(state, node)?.certificates ?? [];

function certificateWarning({ description, subject, endpoint, notAfter, expired }) {
  const place = endpoint && ` on etcd endpoint ${endpoint}`;
  return element("p", expired ? "bad" : "warning",
    `The ${description} "${subject}"${place} ${expired ? "expired" : "expires"} on ${notAfter.slice(0, 10)}.`);
}

export function health(state, leaders) {
  if (leaders.size === 0 || [...leaders.values()].includes(0)) return ["no leader", "bad"];
  if (state.quorum?.health === "unavailable") return ["unavailable", "bad"];
  const isUnwell = (node) => node.state !== "serving" || shortages(node).length + troubles(state, node).length > 0 ||
    certificates(state, node).some((certificate) => certificate.locksOutAllClients);
  if (state.nodes.some(isUnwell) || state.quorum?.health === "degraded") return ["degraded", "warning"];
  return ["healthy", "good"];
}

const roleWord = (role) => (role === "no_replica" ? "no replica" : role.replace("_", "-"));

function role(node, led) {
  if (node.state !== "serving") return [node.state, node.groups ? "warning" : "bad"];
  const text = node.groups.length === 1 ? roleWord(node.groups[0].role) : `leads ${whole(led)}`;
  return [text, led > 0 ? "accent" : "quiet"];
}

function facts(node, detail) {
  const share = (used, budget) => [bytes(used), element("small", "", ` of ${bytes(budget)}`)];
  const fact = (name, ...value) => element("div", "", element("dt", "", name), element("dd", "", ...value));
  const term = Math.max(0, ...node.groups.map((group) => group.term));
  return element("dl", "",
    fact(node.groups.length > 1 ? "Highest term" : "Term", whole(term)),
    fact("Entries applied", whole(sum(node.groups.map((group) => group.applied)))),
    fact("Up for", duration(node.upMillis / 1000)),
    fact("Memory", ...(detail ? share(detail.memoryBytes, detail.memoryBudgetBytes) : ["–"])),
    fact("Log", ...share(node.logBytes, node.logBudgetBytes)),
    fact("Clients", detail ? whole(detail.clients) : "–"));
}

function nodeCard(state, node, leaders) {
  const led = [...leaders.values()].filter((leader) => leader === node.node).length;
  const [text, tone] = role(node, led);
  const card = element("article", "card",
    element("h2", "", `Node ${node.node}`, element("small", "", node.address), element("span", `badge ${tone}`, text)),
    node.groups
      ? facts(node, detailOf(state, node))
      : element("p", "quiet", `Node ${state.node} gets no answer from it.`),
    ...shortages(node).map((shortage) => element("p", "bad", shortage)),
    ...troubles(state, node),
    ...certificates(state, node).map(certificateWarning),
    ...upkeep(state, node));
  card.id = `node-${node.node}`;
  card.classList.toggle("leads", led > 0);
  card.classList.toggle("away", !node.groups);
  return card;
}

const messageLine = (message) => element("li", "",
  element("span", "quiet", clock(message.time)),
  element("span", "quiet", `node ${message.node}`),
  element("span", TONES[message.level] ?? "", message.text));

function showHealth(text, tone) {
  Object.assign(byId("health"), { textContent: text, className: `badge ${tone}` });
  document.title = `ApexKV: ${text}`;
}

export function showCluster(state) {
  const leaders = leadersOf(state.nodes);
  const serving = state.nodes.filter((node) => node.state === "serving").length;
  showHealth(...health(state, leaders));
  byId("notice").hidden = true;
  byId("summary").textContent = [
    `${serving} of ${count(state.nodes.length, "node")} serving`,
    count(leaders.size, "group"),
    `seen from node ${state.node}`,
  ].join(" · ");
  fill("nodes", state.nodes.map((node) => nodeCard(state, node, leaders)));
  fill("ring", [ringPicture(state, leaders)]);
  fill("ring-legend", ringLegend(state, leaders));
  for (const id of messages.keys()) {
    if (!state.nodes.some((node) => node.node === id)) messages.delete(id); // it has left
  }
  for (const detail of state.details) {
    messages.set(detail.node, detail.messages.map((message) => ({ ...message, node: detail.node })));
  }
  fill("messages", [...messages.values()].flat().sort((a, b) => a.time - b.time).reverse().map(messageLine));
}

/** The node that serves this page does not answer. `last` is the last state, if there was one. */
export function showLoss(last) {
  const links = (last?.details ?? [])
    .filter((detail) => detail.url)
    .map((detail) => Object.assign(element("a", "", `Open node ${detail.node}`), { href: detail.url }));
  showHealth("no connection", "bad");
  byId("summary").textContent = "";
  const text = "This node does not answer, so the state below is old. The page keeps trying.";
  fill("notice", [element("span", "", text), ...links]);
  byId("notice").hidden = false;
}
