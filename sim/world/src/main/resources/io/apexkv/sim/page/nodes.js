
// The lanes of nodes: roles and terms, how they died, pauses, votes, disk writes and commits.

function drawNode(pen, scale, lane, width) {
  const segments = states[lane.node][view.group];
  const first = Math.max(0, firstAfter(segments, view.from, segment => segment.from) - 1);
  const y = lane.y + 4;
  for (let i = first; i < segments.length && segments[i].from <= view.until; i++) {
    const segment = segments[i];
    const x = Math.max(GUTTER, scale.x(segment.from));
    const end = Math.min(width, scale.x(segment.until));
    const w = Math.max(1, end - x);
    pen.fillStyle = colours[STATE_COLOURS[segment.state]];
    pen.fillRect(x, y, w, ROLE_HEIGHT);
    if (segment.state === DEAD) hatch(pen, x, y, w, ROLE_HEIGHT);
    pen.font = FONT;
    pen.fillStyle = segment.state === LEADER ? colours['leader-ink'] : segment.state === DEAD ? colours['dead-ink'] : colours['follower-ink'];
    const hasTerm = segment.state >= FOLLOWER && !guest;
    const label = hasTerm ? `${STATE_NAMES[segment.state]} · term ${segment.term}` : STATE_NAMES[segment.state];
    const brief = hasTerm ? 'term ' + segment.term : label;
    const text = clip(pen, label, w - 8) === label ? label : w > 26 ? clip(pen, brief, w - 8) : '';
    if (text) pen.fillText(text, x + 4, y + ROLE_HEIGHT / 2 + 1);
    drawLifeMark(pen, scale, segments, i, y);
    targets.push({x, y, w, h: ROLE_HEIGHT, type: 'state', item: segment});
  }
  drawPauses(pen, scale, lane, y);
  drawVotes(pen, scale, lane, y + ROLE_HEIGHT);
  drawWrites(pen, scale, lane, y + ROLE_HEIGHT);
  if (guest) drawGuestStates(pen, scale, lane, width); else drawCommits(pen, scale, lane, width);
}

/** What a guest says of itself: a tick at each change, and the text where there is room. */
function drawGuestStates(pen, scale, lane, width) {
  const segments = guestStates[lane.node];
  const y = lane.y + 37;
  const h = 18;
  pen.font = SMALL;
  pen.fillStyle = colours.faint;
  const first = Math.max(0, firstAfter(segments, view.from, segment => segment.from) - 1);
  for (let i = first; i < segments.length && segments[i].from <= view.until; i++) {
    const segment = segments[i];
    if (segment.text === '' || segment.until < view.from) continue;
    const x = Math.max(GUTTER, scale.x(segment.from));
    const w = Math.min(width, scale.x(segment.until)) - x;
    pen.fillRect(x, y, 1, h);
    if (w > 40) pen.fillText(clip(pen, segment.text, w - 6), x + 4, y + h / 2);
    targets.push({x, y, w: Math.max(1, w), h, type: 'guest-state', item: segment});
  }
}

/** A cross where a process died, a triangle where one began. */
function drawLifeMark(pen, scale, segments, i, y) {
  const segment = segments[i];
  const x = scale.x(segment.from);
  if (x < GUTTER || segment.state > RECOVERING) return;
  pen.strokeStyle = colours.bad;
  pen.fillStyle = colours.good;
  if (segment.state === DEAD && i > 0) {
    pen.lineWidth = 2;
    pen.beginPath();
    pen.moveTo(x - 4, y + 5); pen.lineTo(x + 4, y + 15);
    pen.moveTo(x + 4, y + 5); pen.lineTo(x - 4, y + 15);
    pen.stroke();
    pen.lineWidth = 1;
  } else if (segment.state === RECOVERING) {
    pen.beginPath();
    pen.moveTo(x, y + 4); pen.lineTo(x + 8, y + 10); pen.lineTo(x, y + 16);
    pen.fill();
  }
}

function hatch(pen, x, y, w, h) {
  pen.save();
  pen.beginPath();
  pen.rect(x, y, w, h);
  pen.clip();
  pen.strokeStyle = colours.faint;
  pen.globalAlpha = .5;
  for (let at = Math.floor(x / 8) * 8 - h; at < x + Math.min(w, 3000); at += 8) {
    pen.beginPath();
    pen.moveTo(at, y + h);
    pen.lineTo(at + h, y);
    pen.stroke();
  }
  pen.restore();
}

/** While a process stands still, or has no place in the liveness phase, a stripe lies over its lane. */
function drawPauses(pen, scale, lane, y) {
  for (const fault of faults) {
    const words = fault.kind === 'pause' ? 'stands still' : fault.kind.endsWith(FOR_GOOD) ? fault.kind : '';
    if (!words || (fault.nodes & 1 << (lane.node - 1)) === 0 || fault.until < view.from || fault.from > view.until) continue;
    const x = Math.max(GUTTER, scale.x(fault.from));
    const w = Math.max(2, scale.x(fault.until) - x);
    pen.globalAlpha = .75;
    pen.fillStyle = colours.fault;
    pen.fillRect(x, y + ROLE_HEIGHT, w, 11);
    pen.globalAlpha = 1;
    pen.fillStyle = colours['fault-ink'];
    pen.font = '10px sans-serif';
    if (w > 80) pen.fillText(words, x + 4, y + ROLE_HEIGHT + 6);
  }
}

/** Votes, where there is room for them, and votes that a restart has forgotten, which is a bug. */
function drawVotes(pen, scale, lane, y) {
  pen.font = SMALL;
  let free = 0;
  for (const [time, node, group, term, candidate] of data.votes) {
    const x = scale.x(time);
    if (node !== lane.node || group !== view.group || candidate === node || x < Math.max(GUTTER, free) || time > view.until) continue;
    const text = `voted for ${candidate} in term ${term}`;
    pen.fillStyle = colours['frame-vote'];
    pen.fillRect(x - 1, y, 2, 8);
    if ((view.until - view.from) < data.end / 4) pen.fillText(text, x + 4, y + 7);
    free = x + pen.measureText(text).width + 10;
  }
  for (const [time, node, group, term, forgotten] of data.restarts) {
    const x = scale.x(time);
    if (node !== lane.node || group !== view.group || forgotten === 0 || x < GUTTER || time > view.until) continue;
    pen.fillStyle = colours.bad;
    pen.fillText(`forgot its vote for ${forgotten} in term ${term}`, x + 4, y + 7);
    pen.fillRect(x - 1, y, 2, 8);
  }
}

/** Durable writes of the log, as ticks under the role, once there is room to tell them apart. */
function drawWrites(pen, scale, lane, y) {
  if (scale.perTime < 2e-3 || !data.writes) return;
  pen.fillStyle = colours.commit;
  for (const [time, node] of data.writes) {
    if (node === lane.node && time >= view.from && time <= view.until) {
      pen.fillRect(scale.x(time) - 1, y - 4, 2, 4);
    }
  }
}

function drawCommits(pen, scale, lane, width) {
  // All nodes share one scale, so that who is behind is seen.
  let least = Infinity;
  let most = 0;
  for (let node = 1; node <= data.nodes; node++) {
    const steps = commits[node][view.group];
    const first = Math.max(0, firstAfter(steps, view.from, step => step[0]) - 1);
    const last = firstAfter(steps, view.until, step => step[0]);
    for (let i = first; i < last; i++) {
      least = Math.min(least, steps[i][1]);
      most = Math.max(most, steps[i][1]);
    }
  }
  if (most === 0) return;
  const top = lane.y + 32;
  const height = 24;
  const y = index => top + height - height * (index - least) / Math.max(1, most - least);
  const steps = commits[lane.node][view.group];
  const first = Math.max(0, firstAfter(steps, view.from, step => step[0]) - 1);
  const last = firstAfter(steps, view.until, step => step[0]);
  pen.strokeStyle = colours.commit;
  pen.lineWidth = 1.6;
  pen.beginPath();
  let begun = false;
  let at = 0;
  for (let i = first; i < last; i++) {
    const x = Math.max(GUTTER, scale.x(steps[i][0]));
    if (begun) pen.lineTo(x, at);
    at = y(steps[i][1]);
    if (begun) pen.lineTo(x, at); else pen.moveTo(x, at);
    begun = true;
  }
  if (begun) pen.lineTo(width, at);
  pen.stroke();
  pen.lineWidth = 1;
  lane.commit = last > first ? {index: steps[last - 1][1], y: Math.min(top + height - 4, Math.max(top + 5, at + (at < top + 10 ? 9 : -7)))} : null;
  targets.push({x: GUTTER, y: top - 2, w: width - GUTTER, h: height + 4, type: 'commit', item: {node: lane.node, steps}});
}

/** The last commit index in view, over whatever messages cross it there. */
function labelCommits(pen, lane, width) {
  if (!lane.commit) return;
  const text = String(lane.commit.index);
  pen.font = SMALL;
  const wide = pen.measureText(text).width;
  pen.fillStyle = colours.paper;
  pen.fillRect(width - wide - 7, lane.commit.y - 7, wide + 6, 14);
  pen.fillStyle = colours.commit;
  pen.fillText(text, width - wide - 4, lane.commit.y);
}
