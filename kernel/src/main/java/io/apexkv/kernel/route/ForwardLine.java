package io.apexkv.kernel.route;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Request;
import java.util.ArrayDeque;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The forwards of one group, in the order in which their requests came: first those that were sent
 * to its leader, then those that wait to be sent.
 *
 * <p>When that leader is lost, or had no room for the answer to a read, some can be sent again:
 *
 * <pre>
 *   a write that was refused   yes; and whatever followed it in its stream was refused too, since
 *                              a deposed leader never leads again in that term
 *   another write              no: it may have been applied
 *   a read                     yes, unless its connection has sent such a write to the same key
 *                              behind it: the read must not see that. A request with several keys
 *                              counts for every key. A streamed read must precede every later
 *                              request, so no such write and no answer may follow it
 * </pre>
 */
final class ForwardLine {

  /** So many reads that found no room are all sent again at once. */
  private static final int FEW_REFUSED = 64;

  final long group;

  /** The leader, and its term, to which requests were last sent. */
  int leader;

  long term;

  /** It has answered that it does not lead: nothing more goes there. */
  boolean refuses;

  /** A request has timed out, and there was no answer and no new leader since. */
  boolean hasTimedOut;

  /** Since when the group has had no leader within reach; {@link Long#MAX_VALUE} if it has one. */
  long lostNanos = Long.MAX_VALUE;

  /** It had no room for the answer to a read, which has to be sent again. */
  boolean hadNoRoom;

  /** Bytes of the last answer to a read that was sent again; 0 if there was none. */
  int lateAnswerBytes;

  /** It has handed over, and its last answers are still on their way. */
  boolean awaitsOldLeader;

  /** When the next {@link #sweep} is due, if the first request is postponed. */
  long sweepAtNanos;

  private final ArrayDeque<ForwardedRequest> sent = new ArrayDeque<>();
  private final ArrayDeque<ForwardedRequest> waiting = new ArrayDeque<>();

  ForwardLine(long group) {
    this.group = group;
  }

  boolean isEmpty() {
    return sent.isEmpty() && waiting.isEmpty();
  }

  /** Whether the leader has neither answered nor refused something that was sent. */
  boolean awaitsAnswer() {
    for (ForwardedRequest each : sent) {
      if (!each.answered && !each.refused) {
        return true;
      }
    }
    return false;
  }

  /** With its own stream, a connection whose request the leader holds delays no other. */
  int streamOf(Request request) {
    return request.isReserved() ? request.stream : (int) request.origin & Integer.MAX_VALUE;
  }

  /** Puts one that was sent behind all that were. */
  void addSent(ForwardedRequest forward) {
    sent.addLast(forward);
  }

  /** Puts one that can't be sent now behind all others. */
  void addWaiting(ForwardedRequest forward) {
    waiting.addLast(forward);
  }

  /** The first one that waits to be sent, or null. */
  @Nullable
  ForwardedRequest firstWaiting() {
    return waiting.peekFirst();
  }

  /** Takes off {@link #firstWaiting}. */
  void removeFirstWaiting() {
    waiting.removeFirst();
  }

  /** The one that came first, or null. */
  @Nullable
  ForwardedRequest first() {
    return sent.isEmpty() ? waiting.peekFirst() : sent.peekFirst();
  }

  /**
   * Finds the overdue and the answered requests behind a postponed one. One that was sent stays
   * while {@link #recall} needs it for an earlier request of its connection.
   *
   * @param found gets them; those that have left the line are not {@code given}
   */
  void sweep(
      long nowNanos,
      ToLongFunction<ForwardedRequest> deadline,
      ArrayDeque<ForwardedRequest> found) {
    LongLongMap pending = new LongLongMap(0);
    Predicate<ForwardedRequest> leaves =
        each -> {
          long nanos = each.answered ? nowNanos : deadline.applyAsLong(each);
          if (nanos > nowNanos) {
            sweepAtNanos = Math.min(sweepAtNanos, nanos);
            pending.put(each.request.origin, 1);
            return false;
          }
          each.given &= !each.answered || pending.containsKey(each.request.origin);
          found.addLast(each);
          return !each.given;
        };
    sent.removeIf(leaves);
    waiting.removeIf(leaves);
  }

  /** Takes off {@link #first}. */
  void removeFirst() {
    (sent.isEmpty() ? waiting : sent).removeFirst();
  }

  /**
   * Takes back what was sent, all of it or only refused reads. What can be sent again waits from
   * now on, before all others.
   *
   * <p>Many refused reads are taken back a few at a time, so that their answers do not fill the
   * connection. The answers to other clients would wait behind them.
   *
   * @param windowBytes what the answers to those few may take
   * @param underWay by number, those whose answers are awaited; what is taken back is taken off
   * @param lost gets what can't be sent again, in order, also what was answered
   */
  void recall(
      boolean all,
      int windowBytes,
      LongMap<ForwardedRequest> underWay,
      ArrayDeque<ForwardedRequest> lost) {
    int staying = all ? 0 : refusedThatStay(windowBytes);
    hadNoRoom = staying > 0;
    if (all) {
      refuseBehindRefusedWrites();
    }
    LongLongMap written = new LongLongMap(0);
    LongLongMap multiKeyWriters = new LongLongMap(0);
    for (int left = sent.size(); left > 0; left--) {
      ForwardedRequest last = sent.removeLast();
      boolean precedesAll = all && last.read && last.request.isPipelined;
      long place =
          place(last.request.origin, precedesAll ? Request.ALL_KEYS : last.request.keyHash);
      if (last.mayBeApplied() || (last.answered && last.request.isStreamed)) {
        written.put(place, 1);
        written.put(place(last.request.origin, Request.ALL_KEYS), 1);
        if (last.request.keyHash == Request.ALL_KEYS) {
          multiKeyWriters.put(last.request.origin, 1);
        }
      }
      if (!all && (!(last.read && last.refused) || staying-- > 0)) {
        sent.addFirst(last); // it stays: in the end all of these stand as they stood
        continue;
      }
      underWay.remove(last.number);
      if (last.answered
          || last.frame == KeptFrames.NONE
          || written.containsKey(place)
          || multiKeyWriters.containsKey(last.request.origin)) {
        lost.addFirst(last);
      } else {
        Check.that(!last.mayBeApplied(), "a write that may be applied is not sent again");
        last.waits();
        waiting.addFirst(last);
      }
    }
  }

  private int refusedThatStay(int windowBytes) {
    int refused = 0;
    int sentAgain = 0;
    for (ForwardedRequest each : sent) {
      refused += each.read && each.refused ? 1 : 0;
      sentAgain += each.hadNoRoom && !each.refused && !each.answered ? 1 : 0;
    }
    int window = 1 + (lateAnswerBytes == 0 ? 0 : windowBytes / lateAnswerBytes);
    return refused <= FEW_REFUSED ? 0 : refused - Math.clamp(window - sentAgain, 0, refused);
  }

  private void refuseBehindRefusedWrites() {
    LongLongMap refusedStreams = new LongLongMap(0);
    for (ForwardedRequest each : sent) {
      if (each.refused && !each.read) {
        refusedStreams.put(streamOf(each.request), 1);
      }
      each.refused |= refusedStreams.containsKey(streamOf(each.request));
    }
  }

  /** A connection and a key. If two are equal by chance, a read fails that need not. */
  private static long place(long origin, long keyHash) {
    return 31 * origin + keyHash;
  }

  /** Checks each request against its queue; returns how many lack their answer. */
  int audit(LongMap<ForwardedRequest> underWay) {
    int unanswered = waiting.size();
    long lastNumber = 0;
    for (ForwardedRequest each : sent) {
      Check.that(
          each.given && each.number > lastNumber, "sent requests stand in the order of sending");
      Check.that(
          (underWay.get(each.number) == each) == (!each.answered && !each.refused),
          "an answer is awaited until it comes",
          each.number);
      lastNumber = each.number;
      unanswered += each.answered ? 0 : 1;
    }
    for (ForwardedRequest each : waiting) {
      Check.that(
          !each.given && !each.answered && each.frame != KeptFrames.NONE,
          "a waiting request has its frame, and no leader has it");
    }
    Check.that(
        sent.isEmpty() || !sent.getFirst().answered, "an answered request holds up no timeout");
    return unanswered;
  }
}
