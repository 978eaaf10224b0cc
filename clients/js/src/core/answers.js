'use strict';

const { isAddress } = require('../checks');
const { ApexError, wordOf } = require('../errors');
const { Answer, Command, misfit } = require('./wire');

const MOST_REDIRECTS = 4; // followed without a pause; two nodes may name each other for a moment

/**
 * What the client does after an answer. An ERROR is only about the sending that it answers. So where this table says
 * "end", a write ends as UNKNOWN if an earlier sending is in doubt, and else as FAILED.
 *
 *     NO_LEADER NO_QUORUM RECOVERING STOPPING   try another node after a pause
 *     UNKNOWN                                   the same, but the call is in doubt now; a quorum write ends
 *     BUSY                                      try again after a pause
 *     LOG_FULL                                  end; in doubt try again, because the old answer may come
 *     MALFORMED TOO_LARGE UNSUPPORTED REFUSED   end
 *     WRONG_GROUP                               ask for the groups, and try the right one; in doubt end
 *     SESSION_EXPIRED                           try again under a new session; in doubt end
 *     any other word                            the call is in doubt now; end
 */
class Answers {
  #core;
  #topology;

  constructor(core) {
    this.#core = core;
    this.#topology = core.topology;
  }

  /** Throws MalformedFrame before it acts, if the answer does not fit the call. */
  handle(call, { code, sender, payload, payloadBytes }) {
    const isText = code === Answer.ERROR || code === Answer.REDIRECT;
    const read = isText ? () => payload.text() : call.request.answers[code];
    const content = read?.(payload);
    if (read === undefined || payload.remaining > 0) throw misfit(code);
    if (code === Answer.ERROR) this.#refused(call, content);
    else if (code === Answer.REDIRECT) this.#redirected(call, content);
    else this.#completed(call, sender, content, payloadBytes);
  }

  #completed(call, sender, result, payloadBytes) {
    if (call.group !== 0 && !call.request.replicaFlag) {
      // Only the leader answers so. A node that forwards passes the leader's answer on.
      if (call.isForwarded) this.#topology.leads(call.group, sender);
      else this.#topology.leaders.set(call.group, call.link);
    }
    if (call.session !== null) {
      call.session.usedAt = Math.max(call.session.usedAt, call.firstSentAt);
      call.session.cachedBytes += payloadBytes;
    }
    if (result instanceof ApexError) this.#core.end(call, result);
    else this.#core.end(call, null, result);
    if (call.request.command === Command.DESCRIBE) this.#core.rollCall.described(result);
  }

  #redirected(call, address) {
    if (call.group === 0 || !isAddress(address) || ++call.redirects > MOST_REDIRECTS) {
      this.#tryElsewhere(call, `NO_LEADER: ${call.link.address} redirects to '${address}'`);
    } else {
      this.#topology.leaders.set(call.group, this.#topology.linkTo(address));
      this.#core.route(call);
    }
  }

  #tryElsewhere(call, why) {
    this.#topology.leadsNot(call.group, call.link);
    this.#core.pause(call, why);
    if (call.pauses > 1) this.#core.refresh(); // the leader may be a server that has joined
  }

  #refused(call, message) {
    const core = this.#core;
    switch (wordOf(message)) {
      case 'NO_LEADER':
      case 'NO_QUORUM':
      case 'RECOVERING':
      case 'STOPPING':
        return this.#tryElsewhere(call, message);
      case 'UNKNOWN':
        call.isInDoubt = true;
        return this.#tryElsewhere(call, message);
      case 'BUSY':
        return core.pause(call, message);
      case 'LOG_FULL':
        return call.mayBeApplied ? core.pause(call, message) : core.giveUp(call, message);
      case 'MALFORMED':
      case 'TOO_LARGE':
      case 'UNSUPPORTED':
      case 'REFUSED':
        return core.giveUp(call, message);
      case 'WRONG_GROUP':
        this.#topology.placement = null; // requests wait for the next description
        return call.request.key === undefined ? core.giveUp(call, message) : core.reroute(call, message);
      case 'SESSION_EXPIRED':
        if (call.session === null) return core.giveUp(call, message);
        return this.#sessionExpired(call, message);
      default:
        call.isInDoubt = true;
        return core.giveUp(call, message);
    }
  }

  #sessionExpired(call, message) {
    const writes = this.#core.writesOf(call.group);
    writes.expired(call.session);
    if (call.mayBeApplied) {
      this.#core.giveUp(call, message);
    } else {
      writes.remove(call);
      writes.add(call);
    }
  }
}

module.exports = { Answers };
