
// The page: what people click and press, and what it says in words.

const byId = id => document.getElementById(id);
const overview = byId('overview');
const lanesCanvas = byId('lanes');
const HELP = 'Point at anything, or click it. Drag or press the arrows to move. Ctrl and the wheel, + and − zoom; n and p step through operations.';
let drawing = false;
let scrollWanted = null; // an operation to bring into sight, once its lane is drawn

function redraw() {
  if (drawing) return;
  drawing = true;
  requestAnimationFrame(() => {
    drawing = false;
    gutter = byId('timeline').clientWidth < 600 ? 100 : 132;
    drawLanes(lanesCanvas);
    // A scroll bar narrows the lanes. What is above them must stay above their times.
    overview.style.width = byId('axis').style.width = lanesCanvas.clientWidth + 'px';
    drawAxis(byId('axis'));
    drawOverview(overview);
    sayView();
    if (scrollWanted) scrollToOperation(scrollWanted);
    scrollWanted = null;
  });
}

/** The state of the page in words, and in attributes for whoever drives it by a program. */
function sayView() {
  byId('span').textContent = spanText(view.from, view.until);
  overview.setAttribute('aria-valuetext', byId('span').textContent);
  overview.setAttribute('aria-valuemin', 0);
  overview.setAttribute('aria-valuemax', data.end);
  overview.setAttribute('aria-valuenow', Math.round(view.from));
  const hints = [];
  if (isRun) {
    if (drawn.arrows === 0 && drawn.framesInView > MOST_ARROWS) hints.push(`Zoom in to see messages: ${countText(drawn.framesInView)} are in view.`);
    if (frames.length < data.framesInAll && (view.from < data.framesFrom || view.until > data.framesUntil)) {
      hints.push(`The page has messages only from ${timeText(data.framesFrom)} to ${timeText(data.framesUntil)}.`);
    }
  }
  if (data.operationsKept < data.operationsInAll) {
    const which = data.focus.operation < 0 ? `the first ${countText(data.operationsKept)} operations` : `the ${countText(data.operationsKept)} operations nearest to the violation`;
    hints.push(`The page has only ${which}.`);
  }
  if (requests.length < data.requestsInAll) {
    hints.push(`The page has other requests only from ${timeText(operations.at(-requests.length).from)} to ${timeText(operations.at(-1).from)}.`);
  }
  byId('hint').textContent = hints.join(' ');
  Object.assign(document.body.dataset, {
    from: Math.round(view.from), until: Math.round(view.until), key: view.key, group: view.group,
    arrows: drawn.arrows, messages: drawn.framesInView, operations: drawn.operations, faults: drawn.faults,
    selected: view.selected ? view.selected.type : '', hovered: view.hovered ? view.hovered.type : '',
  });
}

function jump() {
  [view.from, view.until] = data.focus.view;
  view.key = data.focus.key;
  view.group = data.focus.group;
  byId('key').value = view.key;
  if (isRun) byId('group').value = view.group;
  if (data.focus.operation >= 0) {
    scrollWanted = operations[data.focus.operation];
    select({type: 'operation', item: scrollWanted}, false);
  }
  redraw();
}

/** Makes sure that a moment is seen, without zooming. */
function reveal(from, until) {
  const span = view.until - view.from;
  if (from < view.from || until > view.until) {
    const middle = until - from > span ? from + span / 3 : (from + until) / 2;
    showTimes(middle - span / 2, middle + span / 2);
  }
}

function select(target, moves = true) {
  view.selected = target;
  byId('details').replaceChildren(...detailsOf(target));
  if (target && target.type === 'operation') {
    const operation = target.item;
    if (!isShown(operation)) { view.key = operation.key; byId('key').value = view.key; }
    if (moves) {
      reveal(operation.from, operation.until < 0 ? operation.from : operation.until);
      scrollWanted = operation;
    }
  }
  redraw();
}

function scrollToOperation(operation) {
  const lane = layout().lanes.find(each => each.type === 'client' && each.label === laneLabel(operation));
  const box = byId('lanes-box');
  const y = lane ? lane.y + operation.row * lane.row : 0;
  if (lane && (y < box.scrollTop || y + lane.row > box.scrollTop + box.clientHeight)) {
    box.scrollTop = y - box.clientHeight / 2;
  }
}

function line(...parts) {
  const element = document.createElement('div');
  element.append(...parts);
  return element;
}

function bold(text) {
  const element = document.createElement('b');
  element.textContent = text;
  return element;
}

function detailsOf(target) {
  if (!target) return [HELP];
  const item = target.item;
  switch (target.type) {
    case 'operation': return operationDetails(item);
    case 'fault': return [line(bold(item.kind)), line(item.text), line(spanText(item.from, item.until))];
    case 'state': return [
      line(bold(`node ${item.node}: ${STATE_NAMES[item.state]}`)),
      line(hasTerm(item) ? `term ${item.term} of group ${item.group}` : ''),
      line(spanText(item.from, item.until))];
    case 'vote': return [
      line(bold(`node ${item.node} ${voteText(item)}`)),
      line(item.lost ? 'A crash may lose a vote that is not on disk yet. That is harmless if the vote was not sent.' : ''),
      line('at ' + timeText(item.time))];
    case 'guest-state': return [line(bold(`node ${item.node}: ${item.text}`)), line(spanText(item.from, item.until))];
    case 'commit': return [line(bold(`node ${item.node}: commit index`)), line('the entries that it knows to be committed; the scale is the same for all nodes')];
    case 'frame': return [line(bold(frameText(item))), line(FATES[item.fate]), line(spanText(item.sent, item.ended))];
    default: return [];
  }
}

function operationDetails(operation) {
  const role = {culprit: violation ? 'No order of the operations explains this answer.' : 'The check names this operation.',
    prefix: `Number ${operation.place} of the longest linearizable prefix.`,
    neighbour: 'It ran at the same time as the operation that can’t be placed.'}[operation.role] || '';
  const when = operation.until < 0 ? `from ${timeText(operation.from)}, never returned` : spanText(operation.from, operation.until);
  if (operation.api) {
    return [line(bold(operation.text)), line(`${laneLabel(operation)}, sent to node ${operation.node}`), line(`${OUTCOMES[operation.outcome]}, ${when}`)];
  }
  return [
    line(bold(`${processName(operation.process)}: ${operation.text}`)),
    line(`key ${keyName(operation.key)}` + (isRun && !guest ? `, group ${data.keyGroups[operation.key]}` : '') + (operation.node ? `, by node ${operation.node}` : '')),
    line(`${OUTCOMES[operation.outcome]}, ${when}`),
    line(`operation ${operation.number}. ${role}`),
  ];
}

function briefOf(target) {
  return detailsOf(target).map(part => part.textContent || part).filter(text => text !== '').join('\n');
}

/** A line of a list that can be clicked: a moment and a text. */
function entry(list, time, text, classes, act) {
  const item = document.createElement('li');
  const button = document.createElement('button');
  button.type = 'button';
  button.className = classes;
  const moment = document.createElement('time');
  moment.textContent = timeText(time);
  const words = document.createElement('span');
  words.textContent = text;
  button.append(moment, words);
  button.addEventListener('click', act);
  item.append(button);
  list.append(item);
}

function writeHeader() {
  document.title = `${data.title}: ${data.verdict} - ApexKV`;
  byId('title').textContent = data.title;
  const failed = data.verdict === 'failed';
  byId('verdict').textContent = failed ? 'FAILED: ' + data.check : data.verdict;
  byId('verdict').classList.add(data.verdict);
  const verdict = (data.story || []).find(sentence => sentence[1] === 'verdict');
  const last = verdict ? verdict[4] : data.message;
  const off = [...data.replay.matchAll(/--without-check (\S+)/g)].map(match => match[1]).join(', ');
  const others = / --mutant /.test(data.replay) ? ['The mutant\'s own check passed, and no other has judged.', 'No other has failed.'] : ['Every check passed.', 'All others passed.'];
  const allPassed = off === '' ? others[0] : `These checks were off: ${off}. ${others[1]}`;
  byId('message').textContent = failed ? last : data.verdict === 'passed' ? (isRun ? allPassed : 'Linearizable.') : 'Unknown: the checker gave up.';
  byId('note').textContent = data.note;
  byId('note').hidden = data.note === '';
  const facts = isRun
    ? [failed ? `found at ${timeText(data.at)}, in event ${countText(data.event)}` : `${countText(data.events, 'event')} in ${lengthText(data.end)} of simulated time`,
      countText(data.nodes, 'node'), guest ? '' : countText(data.groups, 'Raft group'), countText(faults.length, 'fault'),
      countText(data.operationsInAll, 'operation'), requests.length > 0 ? countText(data.requestsInAll, 'other request') : '', `trace hash ${data.traceHash}`]
    : [`${countText(data.operationsInAll, 'operation')} on ${countText(data.keys.length, 'key')}`];
  byId('facts').textContent = facts.filter(fact => fact !== '').join(' · ');
  byId('replay').textContent = data.replay;
  byId('jump').hidden = !failed || (!isRun && !violation);
  byId('whole').textContent = isRun ? 'Whole run' : 'Whole history';
  byId('plan').textContent = data.plan || '';
  byId('plan-box').hidden = !isRun;
}

/** What led to the failure. A page without one lists its faults. */
function writeStory() {
  const story = data.story || [];
  byId('story-box').hidden = story.length + faults.length === 0;
  for (const fault of story.length > 0 ? [] : faults) {
    entry(byId('story'), fault.from, fault.text, 'fault', () => {
      const margin = Math.max((fault.until - fault.from) / 4, data.end / 100);
      showTimes(fault.from - margin, fault.until + margin);
      select({type: 'fault', item: fault});
    });
  }
  for (const [time, kind, node, operation, text] of story) {
    const culprit = kind === 'client' && operation === data.focus.operation;
    entry(byId('story'), time, text, kind + (culprit ? ' culprit' : ''), () => {
      reveal(time, time);
      if (operation >= 0) select({type: 'operation', item: operations[operation]});
      else redraw();
    });
  }
}

function writeOrder() {
  byId('order-box').hidden = !violation;
  if (!violation) return;
  const culprit = operations[violation.culprit];
  byId('order-text').textContent = violation.order.length === 0
    ? 'No operation that completed before had an effect.'
    : `The operations on ${isRun ? 'key ' : ''}${keyName(culprit.key)} that completed before ${timeText(culprit.until)} fit this order${isRun && !guest ? ' (c7.33 is the value that client 7 wrote with its 33rd request)' : ''}:`;
  const hidden = Math.max(0, violation.order.length - MOST_IN_ORDER);
  for (let i = hidden; i < violation.order.length; i++) {
    const operation = operations[violation.order[i]];
    entry(byId('order'), operation.from, `${i + 1}. ${violation.orderWords[i]} (${processName(operation.process)}${operation.node ? ', node ' + operation.node : ''})`, 'prefix',
        () => select({type: 'operation', item: operation}));
  }
  const list = document.createElement('div');
  entry(list, culprit.from, `✗ ${culprit.text} (${processName(culprit.process)}${culprit.node ? ', node ' + culprit.node : ''}) can’t be placed after it`, 'culprit',
      () => select({type: 'operation', item: culprit}));
  byId('culprit').replaceChildren(...list.firstChild.childNodes);
  byId('explanation').textContent = [data.message, ...violation.explanation].join('\n');
  byId('order').scrollTop = 1e6;
}

function writeChoices() {
  const keys = [...keyCounts.keys()].sort((a, b) => keyCounts.get(b) - keyCounts.get(a)).slice(0, MOST_KEYS).sort((a, b) => a - b);
  if (data.focus.key >= 0 && !keys.includes(data.focus.key)) keys.unshift(data.focus.key);
  const option = (value, text) => { const made = document.createElement('option'); made.value = value; made.textContent = text; return made; };
  byId('key').append(option(-1, keyCounts.size > MOST_KEYS ? `all (the ${MOST_KEYS} busiest are listed)` : 'all'));
  for (const key of keys) {
    byId('key').append(option(key, keyName(key) + (violation && key === data.focus.key ? ' (not linearizable)' : '')));
  }
  byId('key').value = view.key;
  const firstGroup = Math.min(1, data.focus.group);
  byId('group-label').hidden = data.groups <= firstGroup;
  for (let group = firstGroup; group <= data.groups; group++) byId('group').append(option(group, group));
  byId('group').value = view.group;
}

/** The rows of the legend: a title, and of each item [whether the page has it, colour, words, shape]. */
function legendRows() {
  const hasState = state => (data.states || []).some(row => row[3] === state);
  const families = new Set(frames.map(frame => frameFamily(frame.kind)));
  const hasOutcome = outcome => operations.some(operation => operation.outcome === outcome);
  const failed = data.verdict === 'failed';
  return [
    [isRun ? 'Run' : 'History', [
      [faults.length > 0, 'fault', 'fault'],
      [isRun && data.safetyEnd < data.end, 'shade', 'liveness phase: faults are over', 'pale'],
      [failed, 'bad', 'a check failed', 'tick'],
      [data.focus.operation >= 0, 'bad', 'the operation that it names']]],
    ['Nodes', [
      ...STATE_NAMES.map((name, state) => [hasState(state), STATE_COLOURS[state], name, state === DEAD ? 'hatched' : 'pale']),
      [hasState(DEAD), 'ink', 'dies', 'tick'],
      [votes.some(vote => !vote.lost), 'frame-vote', 'votes', 'tick'],
      [votes.some(vote => vote.lost), 'faint', 'restarts without a vote', 'tick'],
      [isRun && !guest, 'commit', 'commit index', 'thin'],
      [isRun && data.writes.length > 0, 'commit', 'log reaches disk', 'tick'],
      [guest, 'faint', 'its state changes', 'tick']]],
    ['Messages', [
      ...[...FRAME_FAMILIES, ['other', 'other']].map(([family, words]) => [families.has(family), 'frame-' + family, words, 'thin']),
      [frames.some(frame => frame.fate !== 0), 'frame-lost', 'lost', 'dashed']]],
    ['Clients', [
      [hasOutcome(OK), 'ok', 'write'], [hasOutcome(OK), 'ok-soft', 'read'],
      [hasOutcome(FAILED), 'failed', OUTCOMES[FAILED], 'thin'], [hasOutcome(UNKNOWN), 'unknown', OUTCOMES[UNKNOWN]],
      [violation, '', 'numbers: the longest order that fits']]],
  ];
}

function writeLegend() {
  const element = (tag, ...parts) => { const made = document.createElement(tag); made.append(...parts); return made; };
  for (const [title, all] of legendRows()) {
    const items = all.filter(([present]) => present).map(([, colour, words, shape = '']) => {
      const swatch = element('i');
      swatch.style.color = `var(--${colour})`;
      swatch.className = shape;
      return element('span', colour ? swatch : '', words);
    });
    if (items.length > 0) byId('legend').append(element('dt', title), element('dd', ...items));
  }
}

/** From operation to operation, in the order of their invocations. */
function step(direction) {
  const shown = operations.filter(isShown).sort((a, b) => a.from - b.from);
  if (shown.length === 0) return;
  const current = view.selected && view.selected.type === 'operation' ? shown.indexOf(view.selected.item) : -1;
  const begin = firstAfter(shown, view.from, operation => operation.from);
  const next = current >= 0 ? current + direction : direction > 0 ? begin : begin - 1;
  select({type: 'operation', item: shown[Math.min(shown.length - 1, Math.max(0, next))]});
}

const keyActions = {
  ArrowLeft: () => pan(-.15), ArrowRight: () => pan(.15),
  '+': () => zoom(.5), '=': () => zoom(.5), '-': () => zoom(2),
  j: jump, 0: () => showTimes(0, data.end), Home: () => showTimes(0, view.until - view.from), End: () => showTimes(data.end, data.end + view.until - view.from),
  n: () => step(1), p: () => step(-1), Escape: () => select(null),
};

document.addEventListener('keydown', event => {
  const typing = event.target instanceof HTMLSelectElement;
  if (typing || event.ctrlKey || event.metaKey || event.altKey || !keyActions[event.key]) return;
  keyActions[event.key]();
  event.preventDefault();
  redraw();
});

const buttonActions = {
  jump, whole: () => showTimes(0, data.end), earlier: () => pan(-.3), later: () => pan(.3),
  'zoom-in': () => zoom(.5, zoomCentre()), 'zoom-out': () => zoom(2, zoomCentre()),
};
for (const [id, act] of Object.entries(buttonActions)) {
  byId(id).addEventListener('click', () => { act(); redraw(); });
}

/** Zooming by button goes towards what is selected, or the violation, if it is in view. */
function zoomCentre() {
  const selected = view.selected && view.selected.type === 'operation' ? view.selected.item.until : -1;
  for (const time of [selected, data.verdict === 'failed' ? data.focus.at : -1]) {
    if (time >= view.from && time <= view.until) return time;
  }
  return (view.from + view.until) / 2;
}

byId('key').addEventListener('change', event => { view.key = Number(event.target.value); redraw(); });
byId('group').addEventListener('change', event => { view.group = Number(event.target.value); redraw(); });
byId('copy').addEventListener('click', () => {
  getSelection().selectAllChildren(byId('replay'));
  if (navigator.clipboard) navigator.clipboard.writeText(data.replay).then(() => { byId('copy').textContent = 'Copied'; }, () => {});
});

/** The overview's window: dragged in the middle it moves, at an edge it grows, beside it jumps. */
overview.addEventListener('pointerdown', event => {
  const scale = scaleOf(overview.clientWidth, 0, data.end);
  const begin = scale.time(event.offsetX);
  const edge = Math.min(6 / scale.perTime, (view.until - view.from) / 4); // a narrow window has a middle too
  const window = {from: view.from, until: view.until};
  const grabs = Math.abs(begin - window.from) < edge ? 'from' : Math.abs(begin - window.until) < edge ? 'until' : 'both';
  if (grabs === 'both' && (begin < window.from || begin > window.until)) {
    const half = (window.until - window.from) / 2;
    showTimes(begin - half, begin + half);
    Object.assign(window, {from: view.from, until: view.until});
    redraw();
  }
  drag(overview, event, moved => {
    const by = moved / scale.perTime;
    if (grabs === 'from') showTimes(Math.min(window.from + by, window.until - LEAST_SPAN), window.until);
    else if (grabs === 'until') showTimes(window.from, Math.max(window.until + by, window.from + LEAST_SPAN));
    else showTimes(window.from + by, window.until + by);
  });
});

function drag(element, down, move) {
  element.setPointerCapture(down.pointerId);
  const moved = event => { move(event.clientX - down.clientX); redraw(); };
  const up = () => {
    element.removeEventListener('pointermove', moved);
    element.removeEventListener('pointerup', up);
    element.removeEventListener('pointercancel', up);
  };
  element.addEventListener('pointermove', moved);
  element.addEventListener('pointerup', up);
  element.addEventListener('pointercancel', up);
}

lanesCanvas.addEventListener('pointerdown', event => {
  const window = {from: view.from, until: view.until};
  const {perTime} = scaleOf(lanesCanvas.clientWidth);
  let far = false;
  drag(lanesCanvas, event, moved => {
    far = far || Math.abs(moved) > 4;
    if (far) showTimes(window.from - moved / perTime, window.until - moved / perTime);
  });
  lanesCanvas.addEventListener('pointerup', () => {
    if (!far) select(targetAt(event.offsetX, event.offsetY), false);
  }, {once: true});
});

lanesCanvas.addEventListener('pointermove', event => {
  const target = targetAt(event.offsetX, event.offsetY);
  const tooltip = byId('tooltip');
  view.hovered = target;
  document.body.dataset.hovered = target ? target.type : '';
  tooltip.hidden = !target;
  if (target) {
    const moment = scaleOf(lanesCanvas.clientWidth).time(event.offsetX);
    tooltip.textContent = target.type === 'commit' ? commitText(target.item, moment) : briefOf(target);
    const right = event.clientX + 16 + tooltip.offsetWidth > innerWidth;
    tooltip.style.left = Math.max(0, right ? event.clientX - 12 - tooltip.offsetWidth : event.clientX + 16) + 'px';
    tooltip.style.top = Math.min(innerHeight - tooltip.offsetHeight - 8, event.clientY + 14) + 'px';
  }
});

function commitText({node, steps}, moment) {
  const at = firstAfter(steps, moment, each => each[0]) - 1;
  return `node ${node}: ` + (at < 0 || steps[at][1] === 0 ? 'no commit index' : `committed up to ${countText(steps[at][1])}`) + `\n${timeText(moment)}`;
}

lanesCanvas.addEventListener('pointerleave', () => { byId('tooltip').hidden = true; view.hovered = null; document.body.dataset.hovered = ''; });

for (const canvas of [lanesCanvas, overview]) {
  canvas.addEventListener('wheel', event => {
    if (event.ctrlKey || event.metaKey) {
      const scale = canvas === lanesCanvas ? scaleOf(canvas.clientWidth) : scaleOf(canvas.clientWidth, 0, data.end);
      zoom(Math.exp(event.deltaY * .003), scale.time(event.offsetX));
    } else if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
      pan((event.deltaX || event.deltaY) / 1000);
    } else {
      return; // the page scrolls
    }
    event.preventDefault();
    redraw();
  }, {passive: false});
}

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => { readColours(); redraw(); });
new ResizeObserver(redraw).observe(lanesCanvas);
readColours();
writeHeader();
writeStory();
writeOrder();
writeChoices();
writeLegend();
select(null);
if (data.verdict === 'failed') jump();
document.body.dataset.ready = 'true';
