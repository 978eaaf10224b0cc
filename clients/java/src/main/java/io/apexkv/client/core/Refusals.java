package io.apexkv.client.core;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;

/**
 * What the client does after a REDIRECT, and after an ERROR by its word. A word of the FAILED class
 * is only about the sending that it answers, not about earlier ones. So a call whose earlier
 * sending is in doubt ends as UNKNOWN.
 *
 * <pre>
 *   NO_LEADER RECOVERING STOPPING    try another node after a pause
 *   BUSY NO_QUORUM                   try again after a pause; in a keyspace at another node
 *   LOG_FULL                         end; with doubt try again, for the old answer may come
 *   MALFORMED TOO_LARGE UNSUPPORTED  end
 *   REFUSED                          end; only transactions and unknown keyspaces get it
 *   WRONG_GROUP                      ask for the groups again, and try the right one after a pause;
 *                                    with doubt end as UNKNOWN
 *   SESSION_EXPIRED                  try again under a new session; with doubt end as UNKNOWN
 *   ALREADY_ANSWERED                 end as UNKNOWN; can't happen to a number still waited for
 *   UNKNOWN                          under a session try again, else end as UNKNOWN
 *   no word that this client knows   end, of a write as UNKNOWN
 * </pre>
 */
final class Refusals {

  /** Redirects followed without a pause: the way to a leader is short, or it isn't known yet. */
  static final int MOST_REDIRECTS = 4;

  /** What this asks of the core. */
  interface Core {
    /** Ends a call: UNKNOWN if it may be applied, else FAILED. */
    void giveUp(Call call, String message);

    void end(Call call, Outcome outcome);

    /** Sends a call on its way, or pauses it. */
    void dispatch(Call call);

    /** Sends a call again after a pause. */
    void pause(Call call, String why);

    /** What is known of the cluster may be out of date. */
    void describeAgain();
  }

  private final Core core;
  private final Topology topology;
  private final Writes writes;

  Refusals(Core core, Topology topology, Writes writes) {
    this.core = core;
    this.topology = topology;
    this.writes = writes;
  }

  /** A sending of a call was answered with this ERROR message. */
  void refused(Call call, NodeLink link, String message, long nowNanos) {
    ErrorWord word = ErrorWord.of(message);
    if (word == null) { // of a newer server: nothing is known about it
      call.doubt |= call.request.isWrite();
      conclude(call, message);
      return;
    }
    switch (word) {
      case NO_LEADER, RECOVERING, STOPPING -> {
        leadsNot(call, link);
        core.pause(call, message);
        topology.lookElsewhere(nowNanos);
      }
      case BUSY -> core.pause(call, message);
      case NO_QUORUM -> {
        if (call.request.address() == null) {
          core.pause(call, message);
        } else { // that node has waited for its copies, and no other one may be asked
          conclude(call, message);
        }
      }
      case LOG_FULL -> {
        if (call.doubt) {
          core.pause(call, message);
        } else {
          conclude(call, message);
        }
      }
      case MALFORMED, TOO_LARGE, UNSUPPORTED, REFUSED -> conclude(call, message);
      case WRONG_GROUP -> {
        topology.misplaced();
        core.describeAgain();
        misplaced(call, message, nowNanos);
      }
      case SESSION_EXPIRED -> {
        if (call.session == null) {
          conclude(call, message);
        } else {
          writes.expired(call, message, nowNanos);
        }
      }
      case UNKNOWN -> {
        leadsNot(call, link);
        call.doubt |= call.request.isWrite();
        if (call.request.isWrite() && call.session == null) {
          conclude(call, message);
        } else {
          core.pause(call, message);
        }
      }
      case ALREADY_ANSWERED -> {
        call.doubt |= call.request.isWrite();
        conclude(call, message);
      }
    }
  }

  /** A sending of a call was answered with a REDIRECT to this address. */
  void redirected(Call call, NodeLink link, String address, long nowNanos) {
    NodeLink named = Address.problem(address) == null ? topology.toldOf(address) : null;
    call.redirects++;
    if (call.group == 0 || named == null || call.redirects > MOST_REDIRECTS) {
      topology.leadsNot(call.group, link);
      core.pause(call, "NO_LEADER: " + link.address + " redirects to '" + address + "'");
    } else if (topology.isMisplaced(call)) { // who is named may lead the key's new group
      misplaced(call, nowNanos);
    } else {
      named.namedAsLeader();
      topology.leads(call.group, named);
      core.dispatch(call);
    }
  }

  /** A description tells that the call's group has not got its key any more, or is gone. */
  void misplaced(Call call, long nowNanos) {
    String problem = call.request.namesGroup() ? " does not exist" : " has not got the key now";
    misplaced(call, "WRONG_GROUP: group " + call.group + problem, nowNanos);
  }

  /**
   * A call went to a group that has not got its key, or that is gone. Only that group could tell
   * whether it applied an earlier sending, so a call in doubt ends. Any other looks for its group
   * anew after a pause: a node that knows only the old groups may be asked for them first.
   */
  private void misplaced(Call call, String message, long nowNanos) {
    if (call.request.code() == ClientCommand.OPEN_SESSION) {
      core.end(call, new Outcome.Failed(message));
      writes.dropped(call);
      for (Call write = writes.pollQueued(call.group);
          write != null;
          write = writes.pollQueued(call.group)) {
        misplaced(write, message, nowNanos);
      }
    } else if (!call.request.isOperation() || call.request.namesGroup() || call.mayBeApplied()) {
      conclude(call, message);
    } else {
      writes.withdraw(call, nowNanos);
      call.group = 0;
      core.pause(call, message);
    }
  }

  private void leadsNot(Call call, NodeLink link) {
    if (call.group != 0 && topology.leadsNot(call.group, link)) {
      core.describeAgain();
    }
  }

  /** Ends a call that no further try would help. */
  private void conclude(Call call, String message) {
    if (call.request.code() == ClientCommand.OPEN_SESSION) {
      core.end(call, new Outcome.Failed(message));
      writes.refused(call, message);
    } else if (call.completion == null) {
      core.pause(call, message); // the core's own DESCRIBE goes on, to another node
    } else {
      core.giveUp(call, message);
    }
  }
}
