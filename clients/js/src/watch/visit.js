'use strict';

const { now } = require('../core/time');
const { Command, Answer, Flag, MalformedFrame, ByteQueue, misfit, frame, u32 } = require('../core/wire');
const { takeEvent } = require('./event');

/** A node may lag for this part of the time of an attempt: 500 ms by default. */
const LAGS_AN_ATTEMPT = 3;

/** What a Stream has on one connection. It is a sending and a follower of its Link. */
class Visit {
  /** Whether the node has answered WATCH with yes. */
  isTaken = false;

  #stream;
  #request;
  #sequence = null; // of its WATCH, once that has left
  #isAsking = true; // whether WATCH or a WATCH_MORE has no answer yet
  #isOver = false;
  #received = new ByteQueue();
  #creditBytes = 0; // that the node may still send
  #repeats; // changes of the first version that came from an earlier node
  #applied = 0; // how far the node has applied the log
  #owed = { index: 0, since: 0 }; // how far it must have applied it soon

  constructor(stream, request, link, patienceMillis) {
    this.#stream = stream;
    this.#request = request;
    this.#repeats = stream.place.seen;
    this.link = link;
    this.patienceMillis = patienceMillis;
  }

  /** The first frame is WATCH, and all later ones are WATCH_MORE. Each gives the credit that there is room for. */
  frame(sequence) {
    const moreBytes = Math.max(0, this.#stream.roomBytes - this.#creditBytes);
    this.#creditBytes += moreBytes;
    if (this.isTaken) return frame(Command.WATCH_MORE, Flag.DIRECT, sequence, u32(this.#sequence), u32(moreBytes));
    this.#sequence = sequence;
    this.link.followers.set(sequence, this);
    const { group, place, hasBegun } = this.#stream;
    const fields = this.#request.fields(group, place.version, this.#request.isFromNow && !hasBegun, moreBytes);
    return frame(Command.WATCH, Flag.DIRECT, sequence, ...fields);
  }

  answered(answer) {
    this.#read(answer);
    if (this.#isOver) return;
    this.#isAsking = false;
    if (!this.isTaken) {
      this.isTaken = true;
      this.#stream.taken();
    } else if (this.#lags && now() - this.#owed.since > this.patienceMillis / LAGS_AN_ATTEMPT) {
      this.end();
      this.#stream.avoid(`${this.link.address} lags behind the leader`);
    }
    this.renewCredit();
  }

  further(answer) {
    if (!this.isTaken) throw misfit(answer.code);
    this.#read(answer);
    this.renewCredit();
  }

  lost(why) {
    if (this.#isOver) return;
    this.#forget();
    this.#stream.moveOn(why);
  }

  /** Gives the node more credit, if half of the window is free. */
  renewCredit() {
    if (this.#stream.roomBytes - this.#creditBytes >= this.#request.windowBytes / 2) this.#ask();
  }

  /** Asks the node how far it is. It must soon have reached the leader's index, unless that is null. */
  expect(index) {
    if (!this.#lags) this.#owed = { index: index ?? 0, since: now() };
    this.#ask();
  }

  /** Frees the watch on its node. */
  end() {
    if (this.#sequence !== null) this.link.tell(Command.UNWATCH, u32(this.#sequence));
    this.#forget();
  }

  get #lags() {
    return Math.max(this.#applied, this.#stream.place.version) < this.#owed.index;
  }

  #ask() {
    if (this.#isAsking || this.#isOver) return;
    this.#isAsking = true;
    this.link.send(this);
  }

  #forget() {
    this.#isOver = true;
    this.link.withdraw(this);
    this.link.followers.delete(this.#sequence);
  }

  #read({ code, payload }) {
    if (this.#isOver) return;
    if (code === Answer.ERROR) {
      const message = payload.text();
      if (message.startsWith('REFUSED: not allowed')) this.#stream.refused(message);
      else this.lost(`${this.link.address}: ${message}`);
      return;
    }
    if (code !== Answer.CHANGES && code !== Answer.HISTORY_GONE) throw misfit(code);
    if (payload.u64() !== this.#stream.group) throw misfit(code);
    const complete = payload.u64();
    if (code === Answer.CHANGES) {
      this.#applied = payload.u64();
      this.#receive(payload.take(payload.remaining), complete);
    } else {
      const floor = payload.u64();
      this.#forget();
      this.#stream.avoid(`${this.link.address} lacks the history`, floor);
    }
  }

  #receive(changes, complete) {
    const stream = this.#stream;
    if (changes.length > this.#creditBytes) throw new MalformedFrame('it sent more changes than it had credit for');
    this.#creditBytes -= changes.length;
    this.#received.add(changes);
    for (let next; (next = takeEvent(this.#received, stream.group, this.#request.withPrevious)) !== null;) {
      const { version } = next.event;
      if (version <= stream.place.version || !this.isTaken) throw new MalformedFrame('it sent a change out of order');
      if (this.#repeats > 0 && version === stream.place.version + 1) {
        this.#repeats--;
      } else {
        this.#repeats = 0;
        stream.add(next.event, next.bytes);
      }
    }
    if (complete > stream.place.version) {
      this.#repeats = 0;
      stream.reach(complete);
    }
  }
}

module.exports = { Visit };
