// The data of the page, ready to be drawn: arrays by node and process, sorted by time. Times are
// numbers in the unit of the data: microseconds of a run, lines of a history.

const data = JSON.parse(document.getElementById('data').textContent);
const isRun = data.kind === 'run';
const guest = data.guest || null; // somebody else's state machine: no terms, votes and commits
const STATE_NAMES = ['down', 'recovering', guest ? 'running' : 'follower', 'pre-candidate', 'candidate', 'leader', 'no replica'];
const STATE_COLOURS = ['dead', 'recovering', 'follower', 'pre-candidate', 'candidate', 'leader', 'absent'];
const DEAD = 0, FOLLOWER = 2, LEADER = 5, NO_REPLICA = 6;
const OUTCOMES = ['answered', 'had no effect', 'outcome unknown'];
const OK = 0, FAILED = 1, UNKNOWN = 2;
const READ = 0;
const FATES = ['arrived', 'lost: dropped by a fault', 'lost: a partition was in the way', 'lost: the connection had ended'];
const MOST_KEYS = 500;
const MOST_IN_ORDER = 200;

const operations = data.operations.map(
    ([process, key, action, outcome, from, until, node, number, text], index) =>
      ({index, process, client: clientOf(process), api: '', key, keys: [key], action, outcome, from, until, node, number, text, place: 0, role: ''}));

// Requests that were captured on the network are drawn like the history's operations, in a lane for each client and API.
const keyNumbers = new Map(data.keys.map((name, key) => [name, key]));
const requests = data.requests || [];
for (const [client, api, action, outcome, from, until, node, text, ...names] of requests) {
  for (const name of names) if (!keyNumbers.has(name)) keyNumbers.set(name, data.keys.push(name) - 1);
  const keys = names.map(name => keyNumbers.get(name));
  operations.push({index: operations.length, client, api, key: -1, keys, action, outcome, from, until, node, text, place: 0, role: ''});
}
const violation = data.violation || null;
if (violation) {
  violation.order.forEach((operation, i) => { operations[operation].place = i + 1; operations[operation].role = 'prefix'; });
  violation.neighbours.forEach(operation => { operations[operation].role = operations[operation].role || 'neighbour'; });
  operations[violation.culprit].role = 'culprit';
} else if (data.focus.operation >= 0) {
  operations[data.focus.operation].role = 'culprit';
}

const keyCounts = new Map();
for (const operation of operations) {
  for (const key of operation.keys) keyCounts.set(key, (keyCounts.get(key) || 0) + 1);
}

/** states[node][group]: segments {from, until, state, term}; commits likewise: [time, index] steps, 0 where it has none. */
const states = [];
const commits = [];
for (let node = 0; node <= data.nodes; node++) {
  states.push(Array.from({length: data.groups + 1}, () => []));
  commits.push(Array.from({length: data.groups + 1}, () => []));
}
for (const [from, node, group, state, term] of data.states || []) {
  const segments = states[node][group];
  if (segments.length > 0) segments[segments.length - 1].until = from;
  segments.push({from, until: data.end, state, term, node, group});
  if (state === DEAD || state === NO_REPLICA) commits[node][group].push([from, 0]);
}
for (const [time, node, group, index] of data.commits || []) {
  commits[node][group].push([time, index]);
}
for (const steps of commits.flat()) steps.sort((a, b) => a[0] - b[0]);
const frames = (data.frames || []).map(
    ([from, to, sent, ended, kind, fate, group, term, first, second], index) =>
      ({from, to, sent, ended, kind, fate, group, term, first, second, index}));

/** guestStates[node]: segments {from, until, node, text}; no text while it is down. */
const guestStates = states.map(() => []);
for (const [from, node, text] of guest ? guest.states : []) {
  const segments = guestStates[node];
  if (segments.length > 0) segments[segments.length - 1].until = from;
  segments.push({from, until: data.framesUntil, node, text});
}
const faults = (data.faults || []).map(([from, until, kind, nodes, clients, text]) => ({from, until, kind, nodes, clients, text}));

/** Votes for other nodes, and votes that a node no longer had after a restart, in order of time. */
const votes = [
  ...(data.votes || []).filter(([, node, , , candidate]) => candidate !== node).map(row => [...row, false]),
  ...(data.lostVotes || []).map(row => [...row, true]),
].map(([time, node, group, term, candidate, lost]) => ({time, node, group, term, candidate, lost})).sort((a, b) => a.time - b.time);

function hasTerm(segment) { return !guest && segment.state >= FOLLOWER && segment.state <= LEADER; }

function voteText({candidate, node, term, lost}) {
  return `${lost ? 'restarted without its vote' : 'voted'} for ${candidate === node ? 'itself' : 'node ' + candidate} in term ${term}`;
}

/** Gives items, which are in order of time, rows in which none begins before its neighbour ends. */
function placeInRows(items, endOf, most) {
  const ends = [];
  for (const item of items) {
    let row = ends.findIndex(end => end <= item.from);
    if (row < 0) row = Math.min(ends.length, most - 1);
    ends[row] = Math.max(ends[row] || 0, endOf(item));
    item.row = row;
  }
}

/** The index of the first element that begins after {@code time}, by its number {@code of}. */
function firstAfter(list, time, of) {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (of(list[middle]) > time) high = middle; else low = middle + 1;
  }
  return low;
}

function processName(process) { return data.processes[process]; }
function keyName(key) { return data.keys[key]; }

/** `12,345`, or with a noun `1 node` and `3 nodes`. */
function countText(count, noun, plural = noun + 's') {
  return count.toLocaleString('en-US') + (noun ? ' ' + (count === 1 ? noun : plural) : '');
}

/** A moment, as exact as a step between two of them asks for. */
function timeText(time, step = 1e3) {
  if (!isRun) return 'line ' + Math.round(time);
  const digits = Math.min(6, Math.max(0, Math.ceil(-Math.log10(step / 1e6) - 1e-9)));
  const unit = 10 ** (6 - digits);
  return (Math.floor(time / unit) * unit / 1e6).toFixed(digits) + ' s'; // rounded down, as in the story
}

/** A length of time, with three digits that count. */
function lengthText(length) {
  if (!isRun) return countText(Math.round(length), 'line');
  const rounded = Number(length.toPrecision(3));
  const [unit, name] = rounded >= 1e6 ? [1e6, 's'] : rounded >= 1e3 ? [1e3, 'ms'] : [1, 'µs'];
  return `${countText(rounded / unit)} ${name}`;
}

/** Two moments, exact enough to differ, and the time between them. */
function spanText(from, until) {
  if (until <= from) return 'at ' + timeText(from);
  const step = Math.min(1e3, (until - from) / 10);
  return `${timeText(from, step)} to ${timeText(until, step)} (${lengthText(until - from)})`;
}

/** What the page shows: a window of time, and what is looked at. */
const view = {
  from: data.focus.view[0],
  until: data.focus.view[1],
  key: data.focus.key, // -1: all
  group: data.focus.group,
  selected: null, // {type, item}
  hovered: null,
};
const LEAST_SPAN = isRun ? 50 : 4;

function showTimes(from, until) {
  const span = Math.min(data.end, Math.max(LEAST_SPAN, until - from));
  const middle = (from + until) / 2;
  view.from = Math.min(Math.max(0, middle - span / 2), data.end - span);
  view.until = view.from + span;
}

function zoom(factor, at = (view.from + view.until) / 2) {
  const span = Math.min(data.end, Math.max(LEAST_SPAN, (view.until - view.from) * factor));
  const share = (at - view.from) / (view.until - view.from);
  const from = Math.min(Math.max(0, at - span * share), data.end - span);
  view.from = from;
  view.until = from + span;
}

function pan(share) {
  const by = (view.until - view.from) * share;
  showTimes(view.from + by, view.until + by);
}

function isShown(operation) { return view.key < 0 || operation.keys.includes(view.key); }

/** A client of a run does several things at a time, each as a process of its own. */
function clientOf(process) { return isRun ? process >> 8 : process; }

/**
 * @param {{client: number, api: string}} operation
 * @returns {string} the label of the operation's lane
 */
function laneLabel({client, api}) { return isRun ? `client ${client + 1} ${api}`.trim() : processName(client); }

/** The clients that have something to show: {label, list}; every operation has a row. */
let clientLanes = {key: NaN, lanes: []};
function shownClients() {
  if (clientLanes.key === view.key) return clientLanes.lanes;
  const lists = new Map();
  for (const operation of operations) {
    if (!isShown(operation)) continue;
    const label = laneLabel(operation);
    if (!lists.has(label)) lists.set(label, []);
    lists.get(label).push(operation);
  }
  const lanes = [...lists].sort(([, [a]], [, [b]]) => a.api.localeCompare(b.api) || a.client - b.client).map(([label, list]) => {
    placeInRows(list, operation => Math.max(operation.from, operation.until), 6);
    const last = [];
    for (const operation of list) {
      if (last[operation.row]) last[operation.row].next = operation;
      last[operation.row] = operation;
      operation.next = null;
    }
    return {label, list};
  });
  clientLanes = {key: view.key, lanes};
  return lanes;
}

/** Kinds of frames that share a colour: its name, the words of the legend, and the kinds' numbers. */
const FRAME_FAMILIES = guest ? [['append', 'message', [100]]] : [
  ['vote', 'election', [10, 11, 12, 13, 14]], ['append', 'append', [20]], ['answer', 'its answer', [21]],
  ['heartbeat', 'heartbeat', [30, 31]], ['forward', 'forwarded request', [40, 41]], ['snapshot', 'snapshot', [22, 50, 51]],
  ['keyspace', 'quorum keyspace', [70, 71, 72, 73, 74, 75, 76]],
];

function frameFamily(kind) {
  return FRAME_FAMILIES.find(([, , kinds]) => kinds.includes(kind))?.[0] ?? 'other';
}

function frameText(frame) {
  if (guest) return `${guest.messages[frame.index]}: message ${frame.first} from node ${frame.from} to node ${frame.to}`;
  const name = data.frameNames[frame.kind] || `a frame of kind ${frame.kind}`;
  const term = frame.kind >= 10 && frame.kind < 40 ? `, term ${frame.term}` : '';
  let more = '';
  if (frame.kind === 11 || frame.kind === 13) more = frame.first === 1 ? ', granted' : ', refused';
  if (frame.kind === 10 || frame.kind === 12) more = `, log up to ${countText(frame.second)}`;
  if (frame.kind === 20) more = `, ${countText(frame.first, 'entry', 'entries')} after ${countText(frame.second)}`;
  if (frame.kind === 21) more = frame.first === 1 ? `, has entries up to ${countText(frame.second)}` : ', refused';
  return `${name} from node ${frame.from} to node ${frame.to}${term}${more}`;
}
