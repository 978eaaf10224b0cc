// Draws the ring: a sector for each group, and a track for each server.
import { element, whole } from "./text.js";

const OUTER = 100;
const INNER = 42;
const LABELLED_GROUPS = 32;
const HUES = [222, 28, 158, 292, 350, 190, 75, 255];

const WORDS = {
  leads: "leads",
  votes: "votes in",
  learns: "has no vote in",
  absent: "has no replica of",
  unknown: "does not answer for",
};

function shape(tag, attributes, ...children) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", tag);
  Object.entries(attributes).forEach(([name, value]) => made.setAttribute(name, value));
  made.append(...children);
  return made;
}

function inColourOf(node, made) {
  made.style.setProperty("--hue", HUES[(node.node - 1) % HUES.length]);
  return made;
}

/** Turns count clockwise from the top, from 0 to 1. */
const point = (radius, turn) =>
  [Math.sin(2 * Math.PI * turn), -Math.cos(2 * Math.PI * turn)].map((part) => (radius * part).toFixed(2));

/** In two halves, because one arc of SVG can't be a whole circle. */
const arc = (radius, from, to) =>
  `M${point(radius, from)}` + [(from + to) / 2, to].map((turn) => `A${radius},${radius} 0 0 1 ${point(radius, turn)}`).join("");

/** By group: what a node does for it, as a key of WORDS. */
function dutiesOf(node, leaders) {
  const duty = ({ group, role }) =>
    leaders.get(group) === node.node ? "leads" : { no_replica: "absent", learner: "learns" }[role] ?? "votes";
  return new Map((node.groups ?? []).map((replica) => [replica.group, duty(replica)]));
}

function track(node, place, state, leaders) {
  const width = (OUTER - INNER) / state.nodes.length;
  const radius = OUTER - (place + 0.5) * width;
  const sector = 1 / state.clockwise.length;
  const gap = sector === 1 ? 0 : Math.min(0.15 / radius, sector / 10);
  const duties = dutiesOf(node, leaders);
  const cells = state.clockwise.map((group, i) => {
    const duty = duties.get(group) ?? "unknown";
    return shape("path", { class: duty, d: arc(radius, i * sector + gap, (i + 1) * sector - gap) },
      shape("title", {}, `Node ${node.node} ${WORDS[duty]} group ${group}`));
  });
  return inColourOf(node, shape("g", { "stroke-width": Math.max(width - 1.8, 0.8 * width) }, ...cells));
}

function labels(groups, leaders) {
  return groups.map((group, i) => {
    const [x, y] = point(OUTER + 9, (i + 0.5) / groups.length);
    return shape("text", { x, y, class: leaders.get(group) ? "quiet" : "bad" }, group);
  });
}

export function ringPicture(state, leaders) {
  const groups = state.clockwise;
  const isLabelled = groups.length > 1 && groups.length <= LABELLED_GROUPS;
  return shape("svg", { viewBox: "-117 -117 234 234", role: "img", "aria-label": "The ring" },
    ...state.nodes.map((node, place) => track(node, place, state, leaders)),
    ...(isLabelled ? labels(groups, leaders) : []),
    shape("text", { class: "total", y: -6 }, whole(groups.length)),
    shape("text", { class: "quiet", y: 14 }, groups.length === 1 ? "group" : "groups"));
}

export const ringLegend = (state, leaders) => state.nodes.map((node) => {
  const duties = [...dutiesOf(node, leaders).values()];
  const number = (duty) => duties.filter((each) => each === duty).length;
  const text = node.groups
    ? `has ${number("leads") + number("votes")}, leads ${number("leads")}`
    : "no answer";
  return inColourOf(node, element("li", "", `Node ${node.node}`,
    element("small", node.groups ? "" : "bad", text),
    number("learns") > 0 ? element("small", "warning", `${number("learns")} moving`) : ""));
});
