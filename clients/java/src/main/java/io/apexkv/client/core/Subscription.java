package io.apexkv.client.core;

import io.apexkv.client.core.WatchInbox.End;
import io.apexkv.client.core.WatchPosition.Place;
import io.apexkv.kernel.wire.Placement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** One watch of a user: a {@link WatchStream} for each of its groups. If one fails, all end. */
final class Subscription extends WatchCore.Sleeper {
  final WatchInbox inbox;
  final List<WatchStream> streams = new ArrayList<>();

  /** Until then all its streams must have begun. A resumed watch has no deadline. */
  final long deadlineNanos;

  /** What went wrong last, for the message if the watch does not begin in time. */
  String trouble = "no node has answered";

  /** Streams with a long change, in the order in which they may receive the rest of it. */
  private final ArrayDeque<WatchStream> inTurn = new ArrayDeque<>();

  private int unbegun;

  /** Whether a node has described the cluster because the position did not fit. */
  private boolean isDescribedAgain;

  Subscription(WatchCore watches, WatchInbox inbox) {
    super(watches);
    this.inbox = inbox;
    deadlineNanos =
        inbox.hasBegun()
            ? Call.NO_DEADLINE
            : watches.nowNanos() + watches.settings.operationTimeoutNanos();
  }

  /** It begins, has heard of the cluster, or its time is over. */
  @Override
  void wake() {
    if (watches.nowNanos() >= deadlineNanos) {
      end(new End("TIMEOUT: the watch could not begin in time (" + trouble + ")"));
      return;
    }
    wakeAt(deadlineNanos);
    Topology topology = watches.core.topology;
    Placement placement = topology.placement();
    boolean isForeign = placement != null && !inbox.request.fits(watches.core.rollCall.known());
    if (isForeign && !watches.core.rollCall.known().isSure()) {
      trouble = "no node knows yet which cluster it belongs to";
      watches.refresh();
      wakeAt(Math.min(deadlineNanos, watches.nowNanos() + watches.settings.lastBackoffNanos()));
    } else if (isForeign && watches.core.rollCall.known().incarnation() == 0 && !isDescribedAgain) {
      // The cluster may have got its first incarnation since.
      ask(ClientRequest.describe(null), () -> isDescribedAgain && topology.isPlaced());
    } else if (placement != null && isForeign) {
      String message =
          "HISTORY_GONE: the position is of another cluster, or from before a restore; begin a new"
              + " watch, and then read the keys again";
      end(new End(message, inbox.request.groups(placement).get(0), 0));
    } else if (placement != null) {
      inbox.request.groups(placement).forEach(this::addStream);
    } else {
      watches.refresh();
      // A new connection begins with a description.
      ask(ClientRequest.ping(null), topology::isPlaced);
    }
  }

  /** Asks any node, and wakes again after the outcome: at once if that has helped. */
  private void ask(ClientRequest request, BooleanSupplier hasHelped) {
    watches.submit(
        request,
        deadlineNanos,
        outcome -> {
          if (outcome instanceof Outcome.Failed failed) {
            trouble = failed.message();
          }
          isDescribedAgain |= outcome instanceof Outcome.Described;
          long pauseNanos = hasHelped.getAsBoolean() ? 0 : watches.settings.lastBackoffNanos();
          wakeAt(Math.min(deadlineNanos, watches.nowNanos() + pauseNanos));
        });
  }

  private void addStream(long group) {
    Place start = inbox.request.start(group);
    if (start == null && !inbox.request.isFromNow()) {
      end(new End("MALFORMED: the position lacks group " + group + "; it is of another watch"));
    } else if (!isEnded()) {
      unbegun++;
      WatchStream stream = new WatchStream(watches, this, group, start);
      streams.add(stream);
      watches.checkOf(group).streams.add(stream);
      stream.wakeAt(watches.nowNanos());
    }
  }

  /** A node has taken one of its streams for the first time. */
  void streamBegan() {
    if (--unbegun == 0) {
      sleep();
      inbox.begin(watches.core.rollCall.known().digest());
    }
  }

  /** Whether a stream may receive more of a long change now. If not, it is in line for that. */
  boolean isTurnOf(WatchStream stream) {
    if (!inbox.request.takesTurns()) {
      return true;
    }
    while (!inTurn.isEmpty() && !inTurn.getFirst().holdsLongChange()) {
      inTurn.removeFirst();
    }
    if (!inTurn.contains(stream)) {
      inTurn.addLast(stream);
    }
    return inTurn.getFirst() == stream;
  }

  /** Ends the watch, unless it has ended. */
  void end(End why) {
    if (!isEnded()) {
      try {
        retire();
        streams.forEach(WatchStream::end);
      } finally {
        inbox.finish(why);
      }
    }
  }
}
