// Shows nodes, leaders, the ring and logs.
import { detailOf } from "./rates.js";
import { upkeep } from "./repairs.js";
import { ringLegend, ringPicture } from "./ring.js";
import { byId, bytes, clock, count, duration, element, fill, sum, whole } from "./text.js";

const TONES = { WARN: "warning", ERROR: "bad" };
const HEALTH_TONES = { healthy: "good", degraded: "warning", unclear: "warning" };

/** By node. The messages of a node stay when it stops answering. */
const messages = new Map();

const shortages = (node) => [
  node.diskFull && "The disk is full.",
  node.logBytes >= node.logBudgetBytes && "The log is full.",
  node.groups?.some((group) => group.memoryFull) && "The memory is full.",
].filter(Boolean);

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
  const leaders = new Map(state.leaders.map((leader, index) => [index + 1, leader]));
  const serving = state.nodes.filter((node) => node.state === "serving").length;
  showHealth(state.health, HEALTH_TONES[state.health] ?? "bad");
  fill("problems", state.problems.map((problem) => element("li", "", problem)));
  byId("notice").hidden = true;
  byId("summary").textContent = [
    `${serving} of ${count(state.nodes.length, "node")} serving`,
    count(leaders.size, "group"),
    `seen from node ${state.node}`,
    state.effect,
  ].filter(Boolean).join(" · ");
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
