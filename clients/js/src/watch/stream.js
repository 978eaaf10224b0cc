'use strict';

const { LONGEST_BACKOFF_MILLIS, now, backoffMillis, Timer } = require('../core/time');
const { FailedError, HistoryGoneError } = require('../errors');
const { placeBehind } = require('./position');
const { Visit } = require('./visit');

/**
 * The changes of one group for one watch. They come from one node at a time, and after any trouble from the next one,
 * exactly from where they ended.
 *
 * A *round* asks each node once, the leader first, until one serves the watch. If none does and one has said that the
 * history is gone, the watch ends. Otherwise another round follows.
 */
class Stream {
  /** Whether a node has ever taken it. */
  hasBegun = false;

  /** Whether the leader has left the last check unanswered. */
  isCutOff = false;

  #core;
  #request;
  #watch;
  #visit = null;
  #timer = new Timer();
  #waitingBytes = 0; // of the events that the reader has not taken
  #readerPlace; // while events wait

  // The round.
  #tried = new Set();
  #goneFloor = null;
  #rounds = 0;

  /** @param watch has `add(event, onTaken)`, `began()`, `troubled(why)` and `end(error)` */
  constructor(core, request, watch, group, place) {
    this.#core = core;
    this.#request = request;
    this.#watch = watch;
    this.group = group;
    this.place = place; // behind the last change that came
    this.#tryNextNodeAt(now());
  }

  /** Behind the last event that the reader took, and before the next one. */
  get readerPlace() {
    return this.#waitingBytes === 0 ? this.place : this.#readerPlace;
  }

  get roomBytes() {
    return Math.max(0, this.#request.windowBytes - this.#waitingBytes);
  }

  end() {
    this.#timer.cancel();
    this.#visit?.end();
    this.#visit = null;
  }

  /**
   * The leader has told its index, or null if it did not. A stream that is behind it asks its node. So its place also
   * moves while its keys are quiet, and stays within the history.
   *
   * @param version that the stream had reached before the leader was asked
   * @return whether the stream is up to date
   */
  check(index, version) {
    this.isCutOff = index === null;
    if (index !== null && index < version) {
      const why = `version ${version} is not of this cluster: group ${this.group} is only at ${index}`;
      this.#watch.end(new HistoryGoneError(why, this.group, index));
    } else if (this.#visit !== null && (index === null || this.place.version < index)) {
      this.#visit.expect(index);
      return false;
    } else if (this.#visit?.isTaken) {
      this.#endRound();
    }
    return true;
  }

  // What its visit tells.

  /** Its user lacks the right, or cannot log in. */
  refused(message) {
    this.#watch.end(new FailedError(message));
  }

  taken() {
    this.hasBegun = true;
    this.#watch.began();
  }

  add(event, bytes) {
    const behind = placeBehind(this.place, event.version);
    this.#readerPlace = this.readerPlace;
    this.place = behind;
    this.#waitingBytes += bytes;
    this.#endRound();
    this.#watch.add(event, () => {
      this.#readerPlace = behind;
      this.#waitingBytes -= bytes;
      this.#visit?.renewCredit();
    });
  }

  /** There are no further changes up to a version. */
  reach(version) {
    this.place = { version, seen: 0 };
    this.#endRound();
  }

  /** The visit is over. A node that took the watch may take it again in this round. */
  moveOn(why) {
    if (this.#visit.isTaken) this.#tried.delete(this.#visit.link);
    this.#leave(why);
  }

  /** The visit is over, and its node is of no use in this round. With a floor, it has only the changes after that. */
  avoid(why, floor) {
    if (floor !== undefined) this.#goneFloor = Math.min(this.#goneFloor ?? floor, floor);
    this.#tried.add(this.#visit.link);
    this.#leave(why);
  }

  // Rounds.

  #leave(why) {
    this.#visit = null;
    this.#watch.troubled(why);
    this.#tryNextNodeAt(now());
  }

  /** A node has proved to be of use. To take the watch is not enough: the node may be cut off. */
  #endRound() {
    this.#tried.clear();
    this.#goneFloor = null;
    this.#rounds = 0;
  }

  #tryNextNodeAt(due) {
    this.#timer.set(due, () => this.#tryNextNode());
  }

  #tryNextNode() {
    const link = this.#nextNode();
    const { lockout } = this.#core.topology;
    if (link === undefined && lockout !== null) {
      this.refused(lockout);
    } else if (link === undefined && this.#goneFloor !== null) {
      const why =
        'nodes keep only recent changes, while a group is watched; ' +
        `those of group ${this.group} begin after version ${this.#goneFloor}`;
      this.#watch.end(new HistoryGoneError(why, this.group, this.#goneFloor));
    } else if (link === undefined) {
      this.#tried.clear();
      this.#tryNextNodeAt(now() + backoffMillis(++this.#rounds));
      this.#core.refresh();
    } else if (!link.isUsable) {
      this.#tryNextNodeAt(link.restsUntil);
    } else {
      this.#tried.add(link);
      this.#visit = new Visit(this, this.#request, link, this.#core.settings.attemptTimeoutMillis);
      link.send(this.#visit);
    }
  }

  /** The leader, which has changes first, or else another node. One that rests after a failure is waited for. */
  #nextNode() {
    const { nodes, leaders } = this.#core.topology;
    const soon = now() + 2 * LONGEST_BACKOFF_MILLIS;
    const left = nodes.filter((link) => !this.#tried.has(link) && link.restsUntil < soon);
    const ready = left.filter((link) => link.isUsable && !link.isOutOfReach);
    return (
      ready.find((link) => link === leaders.get(this.group)) ??
      ready.find((link) => link.isOpen) ??
      ready[0] ??
      left.sort((a, b) => a.restsUntil - b.restsUntil)[0]
    );
  }
}

module.exports = { Stream };
