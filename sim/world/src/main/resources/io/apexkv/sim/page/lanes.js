
// Drawing. Everything that can be pointed at is put into `targets` while it is drawn, and all text
// goes to `labels`.

const HEADING_HEIGHT = 22;
const ROLE_HEIGHT = 20;
const NODE_HEIGHT = data.nodes > 5 ? 54 : 60;
const MOST_ARROWS = 500;
const MOST_WIDE_FAULT_ROWS = 6;
const MOST_WIDE_OPERATIONS = 600; // more of them in view are drawn thin, and without text
const FOR_GOOD = ' for good'; // what is wrong with the nodes outside the core
const FACES = 'system-ui, "Segoe UI", "DejaVu Sans", sans-serif';
const FONT = '12px ' + FACES;
const SMALL = '11px ' + FACES;
const TINY = '10px ' + FACES;

/** Which label gets a place that two want. Those without a rank come last. */
const RANK = {name: 4, culprit: 3, story: 2, value: 1};

let gutter = 0; // the width of the lanes' names
let labels = null; // of the canvas that is being drawn
let colours = {};
let targets = [];
const drawn = {arrows: 0, faults: 0, operations: 0, framesInView: 0};

function readColours() {
  const style = getComputedStyle(document.documentElement);
  colours = new Proxy({}, {get: (known, name) => (known[name] = known[name] || style.getPropertyValue('--' + name).trim())});
}

/** A canvas of the size that the page gives it, sharp on every screen. */
function prepare(canvas, height) {
  const ratio = window.devicePixelRatio || 1;
  if (height) canvas.style.height = height + 'px';
  const width = canvas.clientWidth;
  const tall = canvas.clientHeight;
  if (canvas.width !== Math.round(width * ratio) || canvas.height !== Math.round(tall * ratio)) {
    canvas.width = Math.round(width * ratio);
    canvas.height = Math.round(tall * ratio);
  }
  const pen = canvas.getContext('2d');
  pen.setTransform(ratio, 0, 0, ratio, 0, 0);
  pen.clearRect(0, 0, width, tall);
  labels = new Labels(pen, width);
  return {pen, width, height: tall};
}

/** From time to pixels and back, for the window that is shown. */
function scaleOf(width, from = view.from, until = view.until) {
  const perTime = (width - gutter) / (until - from);
  return {
    x: time => gutter + (time - from) * perTime,
    time: x => from + (x - gutter) / perTime,
    perTime,
  };
}

function tickStep(span, width) {
  const least = span / Math.max(2, (width - gutter) / 110);
  let step = 1;
  while (step < least) {
    const digit = Number(String(step)[0]);
    step = digit === 1 ? step * 2 : digit === 2 ? step * 2.5 : step * 2;
    step = Math.round(step);
  }
  return step;
}

/** A name left of the lanes. */
function nameInGutter(text, y, font, ink) {
  labels.add({y, font, ink, rank: RANK.name, places: [{text, from: 4, until: gutter - 6, cut: true}]});
}

function drawAxis(canvas) {
  const {pen, width, height} = prepare(canvas);
  const scale = scaleOf(width);
  const step = tickStep(view.until - view.from, width);
  pen.strokeStyle = colours.line;
  for (let time = Math.ceil(view.from / step) * step; time <= view.until; time += step) {
    const x = scale.x(time);
    pen.beginPath();
    pen.moveTo(x, height - 7);
    pen.lineTo(x, height);
    pen.stroke();
    const half = Math.min(x, width - x);
    labels.add({y: height - 16, font: SMALL, ink: colours.faint, places: [{text: timeText(time, step), from: x - half, until: x + half, align: .5}]});
  }
  if (data.verdict === 'failed' && data.focus.at >= view.from && data.focus.at <= view.until) {
    const x = scale.x(data.focus.at);
    pen.fillStyle = colours.bad;
    pen.beginPath();
    pen.moveTo(x - 6, height - 9);
    pen.lineTo(x + 6, height - 9);
    pen.lineTo(x, height);
    pen.fill();
  }
  labels.draw();
}

function drawOverview(canvas) {
  const {pen, width, height} = prepare(canvas);
  const scale = scaleOf(width, 0, data.end);
  const top = 4;
  nameInGutter(isRun ? 'whole run' : 'whole history', height / 2 - 8, SMALL, colours.faint);
  nameInGutter(lengthText(data.end), height / 2 + 8, SMALL, colours.faint);
  let y = top;
  pen.fillStyle = colours.fault;
  for (const fault of faults) {
    pen.globalAlpha = .55;
    pen.fillRect(scale.x(fault.from), y, Math.max(1, (fault.until - fault.from) * scale.perTime), 8);
  }
  pen.globalAlpha = 1;
  if (faults.length > 0) y += 11;
  if (isRun) {
    const row = Math.min(7, 26 / data.nodes);
    for (let node = 1; node <= data.nodes; node++, y += row) {
      for (const segment of states[node][view.group]) {
        if (segment.state !== LEADER && segment.state !== DEAD) continue;
        pen.fillStyle = colours[STATE_COLOURS[segment.state]];
        pen.fillRect(scale.x(segment.from), y, Math.max(1, (segment.until - segment.from) * scale.perTime), row - 1);
      }
    }
  }
  drawDensity(pen, scale, width, y + 2, height - y - 5);
  if (data.verdict === 'failed') {
    pen.fillStyle = colours.bad;
    pen.fillRect(scale.x(data.focus.at) - 1, 0, 2.5, height);
  }
  const from = scale.x(view.from);
  const until = Math.max(from + 3, scale.x(view.until));
  pen.fillStyle = colours.window;
  pen.fillRect(from, 0, until - from, height);
  pen.strokeStyle = colours.accent;
  pen.lineWidth = 1.5;
  pen.strokeRect(from, 1, until - from, height - 2);
  pen.lineWidth = 1;
  labels.draw();
}

/** How many operations begin in a pixel, by outcome. */
function drawDensity(pen, scale, width, top, height) {
  const bins = [new Float64Array(width), new Float64Array(width), new Float64Array(width)];
  let most = 1;
  for (const operation of operations) {
    if (!isShown(operation)) continue;
    const x = Math.floor(scale.x(operation.from));
    if (x >= 0 && x < width) bins[operation.outcome][x]++;
  }
  for (let x = 0; x < width; x++) most = Math.max(most, bins[0][x] + bins[1][x] + bins[2][x]);
  for (let x = gutter; x < width; x++) {
    let y = top + height;
    for (const outcome of [OK, UNKNOWN, FAILED]) {
      const tall = height * bins[outcome][x] / most;
      pen.fillStyle = colours[['ok', 'failed', 'unknown'][outcome]];
      pen.fillRect(x, y - tall, 1, tall);
      y -= tall;
    }
  }
}

/** The lanes that have something to show in the window, with their places. */
function layout() {
  const lanes = [];
  let y = 0;
  const add = (lane, gap = 0) => { lanes.push({...lane, y}); y += lane.height + gap; };
  const heading = label => { y += y > 0 ? 4 : 0; add({type: 'heading', label, height: HEADING_HEIGHT}); };

  const struck = faults.filter(fault => fault.until >= view.from && fault.from <= view.until);
  const kinds = [...new Set(struck.map(fault => fault.kind))].sort();
  const wideFaults = kinds.length <= MOST_WIDE_FAULT_ROWS;
  if (faults.length > 0) heading(kinds.length > 0 ? 'Faults' : 'Faults: none in this window');
  for (const kind of kinds) {
    add({type: 'faults', label: kind, faults: struck.filter(fault => fault.kind === kind), height: wideFaults ? 18 : 12, font: wideFaults ? SMALL : TINY});
  }

  if (isRun && view.group === 0) heading('Nodes: Raft group 0, the cluster map');
  else if (isRun) heading(data.groups > 1 ? `Nodes: Raft group ${view.group} of ${data.groups}` : 'Nodes');
  for (let node = 1; node <= data.nodes; node++) add({type: 'node', label: 'node ' + node, node, height: NODE_HEIGHT});

  const clients = shownClients().map(lane => ({...lane, list: lane.list.filter(overlapsView)})).filter(lane => lane.list.length > 0);
  const thin = clients.reduce((sum, lane) => sum + lane.list.length, 0) > MOST_WIDE_OPERATIONS;
  const row = thin ? 5 : 21;
  heading('Clients: ' + (view.key < 0 ? 'all keys' : (isRun ? 'key ' : '') + keyName(view.key)) + (clients.length > 0 ? '' : '; no operation in this window'));
  for (const lane of clients) {
    const rows = 1 + lane.list.reduce((most, operation) => Math.max(most, operation.row), 0);
    add({...lane, type: 'client', thin, row, height: Math.max(14, rows * row)}, 4);
  }
  return {lanes, height: y + 4};
}

function overlapsView(operation) {
  return operation.from <= view.until && (operation.until < 0 || operation.until >= view.from);
}

function drawLanes(canvas) {
  const {lanes, height} = layout();
  const {pen, width} = prepare(canvas, height);
  const scale = scaleOf(width);
  targets = [];
  drawn.faults = 0;
  drawn.operations = 0;
  drawGrid(pen, scale, width, height);
  for (const lane of lanes) {
    if (lane.type === 'faults') drawFaults(pen, scale, lane, width);
    if (lane.type === 'node') drawNode(pen, scale, lane, width);
    if (lane.type === 'client') drawClient(pen, scale, lane, width);
  }
  drawArrows(pen, scale, lanes, width);
  drawSelection(pen, scale, lanes);
  drawFocus(pen, scale, height);
  drawNames(pen, lanes, width, height);
  labels.draw();
}

function drawGrid(pen, scale, width, height) {
  const step = tickStep(view.until - view.from, width);
  pen.strokeStyle = colours.shade;
  for (let time = Math.ceil(view.from / step) * step; time <= view.until; time += step) {
    const x = Math.round(scale.x(time)) + .5;
    pen.beginPath();
    pen.moveTo(x, 0);
    pen.lineTo(x, height);
    pen.stroke();
  }
  if (isRun && data.safetyEnd < view.until) {
    const x = Math.max(gutter, scale.x(data.safetyEnd));
    pen.fillStyle = colours.shade;
    pen.fillRect(x, 0, width - x, height);
  }
}

/** Clears the gutter of what reaches into it, and names the lanes. */
function drawNames(pen, lanes, width, height) {
  pen.fillStyle = colours.paper;
  pen.fillRect(0, 0, gutter - 1, height);
  for (const lane of lanes) {
    if (lane.type === 'faults') nameInGutter(lane.label, lane.y + lane.height / 2, lane.font, colours.ink);
    if (lane.type === 'client') nameInGutter(lane.label, lane.y + (lane.thin ? 7 : lane.row / 2), FONT, colours.ink);
    if (lane.type === 'node') {
      nameInGutter(lane.label, lane.y + ROLE_HEIGHT / 2, FONT, colours.ink);
      nameInGutter(guest ? 'state' : 'commit index', lane.y + DETAIL_MIDDLE, SMALL, colours.faint);
    }
    if (lane.type === 'heading') {
      pen.fillStyle = colours.line;
      pen.fillRect(0, lane.y, width, 1);
      labels.add({y: lane.y + lane.height / 2, font: 'bold ' + SMALL, ink: colours.faint, rank: RANK.name, places: [{text: lane.label, from: 4, until: width, cut: true}]});
    }
  }
}

/** The faults of one kind. Each is told in words, if there is room before the next one begins. */
function drawFaults(pen, scale, lane, width) {
  drawn.faults += lane.faults.length;
  let covered = gutter; // how far the bars so far reach
  lane.faults.forEach((fault, i) => {
    const x = Math.max(gutter, scale.x(fault.from));
    const w = Math.max(3, Math.min(width, scale.x(fault.until)) - x);
    const next = i + 1 < lane.faults.length ? scale.x(lane.faults[i + 1].from) : width;
    pen.fillStyle = colours.paper;
    pen.fillRect(x - 1, lane.y, 1, lane.height - 1);
    pen.fillStyle = colours.fault;
    pen.fillRect(x, lane.y, w, lane.height - 1);
    const inside = {text: fault.text, from: x + 4, until: Math.min(x + w, next) - 3, ink: colours['fault-ink']};
    const beside = {text: fault.text, from: x + w + 4, until: covered > x + w ? 0 : next - 8};
    covered = Math.max(covered, x + w);
    labels.add({y: lane.y + lane.height / 2, font: lane.font, ink: colours.faint, places: [inside, beside, {...inside, cut: inside.until - x > 100}]});
    targets.push({x: x - 1, y: lane.y, w: w + 2, h: lane.height, type: 'fault', item: fault});
  });
}

function drawClient(pen, scale, lane, width) {
  const lastPixels = [];
  // What the failure is about comes last, so that nothing covers it.
  const inOrder = [...lane.list.filter(each => !isInStory(each)), ...lane.list.filter(isInStory)];
  for (const operation of inOrder) {
    const x = Math.max(gutter, scale.x(operation.from));
    const w = Math.max(isInStory(operation) ? 5 : 2, (operation.until < 0 ? width : Math.min(width, scale.x(operation.until))) - x);
    if (operation.role === '' && w <= 2 && Math.floor(x) === lastPixels[operation.row]) continue;
    lastPixels[operation.row] = Math.floor(x);
    const top = lane.y + operation.row * lane.row;
    const bar = lane.thin ? {x, y: top, w, h: lane.row - 1} : {x, y: top + 3, w, h: lane.row - 6};
    drawOperation(pen, operation, bar);
    if (!lane.thin || isInStory(operation)) labelOperation(operation, bar, scale, width);
    targets.push({x: x - 2, y: top, w: w + 4, h: lane.row, type: 'operation', item: operation});
    drawn.operations++;
  }
}

function isInStory(operation) { return operation.role === 'culprit' || operation.index === data.focus.overwriting; }

function drawOperation(pen, operation, {x, y, w, h}) {
  const culprit = operation.role === 'culprit';
  const strong = culprit ? colours.bad : colours[['ok', 'failed', 'unknown'][operation.outcome]];
  pen.globalAlpha = violation && operation.role === '' && !isInStory(operation) ? .55 : 1;
  pen.fillStyle = culprit ? colours['bad-paper'] : operation.outcome === OK && operation.action === READ ? colours['ok-soft'] : strong;
  if (operation.outcome === FAILED && !culprit) {
    pen.fillRect(x, y + h - 3, w, 3);
  } else {
    pen.fillRect(x, y, w, h);
    pen.strokeStyle = operation.index === data.focus.overwriting ? colours.ink : strong;
    pen.lineWidth = isInStory(operation) ? 2 : 1;
    if (w > 3) pen.strokeRect(x + .5, y + .5, w - 1, h - 1);
  }
  pen.lineWidth = 1;
  pen.globalAlpha = 1;
}

/** In the bar, or behind it. What the failure is about may also stand over other bars. */
function labelOperation(operation, {x, y, w, h}, scale, width) {
  const culprit = operation.role === 'culprit';
  const text = (operation.place > 0 ? operation.place + ': ' : '') + (culprit ? '✗ ' : '') + operation.text;
  const full = view.key < 0 && operation.key >= 0 ? `${keyName(operation.key)}: ${text}` : text;
  const next = operation.next && !isInStory(operation) ? scale.x(operation.next.from) : width;
  const inside = {text: full, from: x + 4, until: Math.min(x + w, next) - 3, ink: culprit ? colours.bad : colours['op-ink']};
  const beside = {text: full, from: x + w + 5, until: next - 4, ground: colours.paper};
  const places = [inside, {...inside, text}, beside];
  if (isInStory(operation)) {
    const before = {text: full, from: gutter, until: x - 5, align: 1, ground: colours.paper};
    places.push(before, {...before, until: width, cut: true});
  } else {
    places.push({...inside, cut: w > 60});
    if (operation.place > 0) places.push({...beside, text: String(operation.place)});
  }
  labels.add({
    y: y + h / 2 + .5, places, font: culprit ? 'bold ' + FONT : SMALL, ink: culprit ? colours.bad : colours.ink,
    rank: culprit ? RANK.culprit : isInStory(operation) ? RANK.story : 0,
  });
}

/** Frames of the group that is shown: its own, and those that heartbeat for the whole node. */
function belongs(frame) { return frame.group === view.group || frame.group === 0 || frame.kind === 30 || frame.kind === 31; }

function drawArrows(pen, scale, lanes, width) {
  const visible = frames.filter(frame => frame.ended >= view.from && frame.sent <= view.until && belongs(frame));
  drawn.framesInView = visible.length;
  drawn.arrows = 0;
  if (visible.length > MOST_ARROWS) return;
  const laneOf = node => lanes.find(lane => lane.type === 'node' && lane.node === node);
  for (const frame of visible) {
    const from = laneOf(frame.from);
    const to = laneOf(frame.to);
    if (!from || !to) continue;
    const down = to.y > from.y;
    const x1 = scale.x(frame.sent);
    const y1 = from.y + (down ? ROLE_HEIGHT : 0);
    let x2 = scale.x(frame.ended);
    let y2 = to.y + (down ? 0 : ROLE_HEIGHT);
    const lost = frame.fate !== 0;
    if (lost) { x2 = x1 + (x2 - x1) * .6; y2 = y1 + (y2 - y1) * .6; }
    pen.strokeStyle = pen.fillStyle = colours['frame-' + (lost ? 'lost' : frameFamily(frame.kind))];
    pen.globalAlpha = frameFamily(frame.kind) === 'heartbeat' ? .55 : .9;
    pen.lineWidth = view.selected && view.selected.item === frame ? 3 : frameFamily(frame.kind) === 'vote' ? 1.8 : 1.1;
    if (lost) pen.setLineDash([4, 3]);
    pen.beginPath();
    pen.moveTo(x1, y1);
    pen.lineTo(x2, y2);
    pen.stroke();
    pen.setLineDash([]);
    if (x2 >= gutter && x2 <= width) {
      if (lost) cross(pen, x2, y2); else arrowHead(pen, x1, y1, x2, y2);
    }
    pen.globalAlpha = 1;
    pen.lineWidth = 1;
    drawn.arrows++;
    targets.push({line: [x1, y1, x2, y2], type: 'frame', item: frame});
  }
}

function cross(pen, x, y) {
  pen.lineWidth = 1.6;
  pen.beginPath();
  pen.moveTo(x - 4, y - 4); pen.lineTo(x + 4, y + 4);
  pen.moveTo(x + 4, y - 4); pen.lineTo(x - 4, y + 4);
  pen.stroke();
}

function arrowHead(pen, x1, y1, x2, y2) {
  const angle = Math.atan2(y2 - y1, x2 - x1);
  pen.beginPath();
  pen.moveTo(x2, y2);
  pen.lineTo(x2 - 7 * Math.cos(angle - .35), y2 - 7 * Math.sin(angle - .35));
  pen.lineTo(x2 - 7 * Math.cos(angle + .35), y2 - 7 * Math.sin(angle + .35));
  pen.fill();
}

/** What is selected is framed; an operation is tied to the node that answered it. */
function drawSelection(pen, scale, lanes) {
  const selected = view.selected;
  if (!selected) return;
  const target = targets.find(each => each.item === selected.item && !each.line);
  pen.strokeStyle = colours.accent;
  if (target && selected.item.role !== 'culprit') { // which has a frame of its own
    pen.lineWidth = 2.5;
    pen.strokeRect(target.x, target.y + 1, target.w, target.h - 2);
    pen.lineWidth = 1;
  }
  if (selected.type === 'operation' && selected.item.node > 0) {
    const client = lanes.find(lane => lane.type === 'client' && lane.label === laneLabel(selected.item));
    const node = lanes.find(lane => lane.type === 'node' && lane.node === selected.item.node);
    if (!client || !node) return;
    pen.setLineDash([5, 4]);
    for (const time of [selected.item.from, selected.item.until]) {
      if (time < view.from || time > view.until) continue;
      pen.beginPath();
      pen.moveTo(scale.x(time), client.y + selected.item.row * client.row + 3);
      pen.lineTo(scale.x(time), node.y + ROLE_HEIGHT);
      pen.stroke();
    }
    pen.setLineDash([]);
  }
}

function drawFocus(pen, scale, height) {
  if (data.verdict !== 'failed' || data.focus.at < view.from || data.focus.at > view.until) return;
  const x = scale.x(data.focus.at);
  pen.strokeStyle = colours.bad;
  pen.setLineDash([6, 4]);
  pen.beginPath();
  pen.moveTo(x, 0);
  pen.lineTo(x, height);
  pen.stroke();
  pen.setLineDash([]);
}

/** What is at a place: an arrow nearby, else what was drawn last there. */
function targetAt(x, y) {
  let best = null;
  let nearest = 5;
  for (const target of targets) {
    if (!target.line) continue;
    const distance = distanceTo(target.line, x, y);
    if (distance < nearest) { nearest = distance; best = target; }
  }
  if (best) return best;
  for (let i = targets.length - 1; i >= 0; i--) {
    const target = targets[i];
    if (!target.line && x >= target.x && x <= target.x + target.w && y >= target.y && y <= target.y + target.h) return target;
  }
  return null;
}

function distanceTo([x1, y1, x2, y2], x, y) {
  const length = (x2 - x1) ** 2 + (y2 - y1) ** 2;
  const share = length === 0 ? 0 : Math.min(1, Math.max(0, ((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / length));
  return Math.hypot(x - x1 - share * (x2 - x1), y - y1 - share * (y2 - y1));
}
