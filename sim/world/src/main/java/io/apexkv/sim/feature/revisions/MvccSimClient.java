package io.apexkv.sim.feature.revisions;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistorySender;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.RunContext;
import java.util.List;
import java.util.function.Consumer;

/** Base class of the simulated MVCC clients. Each runs the core of the real Java client. */
abstract class MvccSimClient extends SimClient {
  static final long MILLI = MvccWorkloadProfile.MILLI;

  /** The long-poll time of a change feed, well below the client's timeout for one attempt. */
  static final long WAIT_MILLIS = 150;

  final RunContext context;
  final MvccWorkloadProfile profile;
  final Prng prng;
  final MvccRequestGenerator generator;
  final CoreDriver core;

  /** The checkers of all keyspaces, in the order in which they were opened. */
  final List<MvccChecker> checkers;

  private long requests;

  /** Sessions are optional, because some plans have a low session limit. */
  MvccSimClient(RunContext context, List<MvccChecker> checkers, int number, boolean hasSession) {
    super(context.world());
    this.context = context;
    this.checkers = checkers;
    profile = MvccWorkloadProfile.of(context.plan());
    prng = new Prng(world.luck().draw(Purpose.REVISIONS, number, 0, 0));
    generator = new MvccRequestGenerator(profile, prng, number);
    int endpoint = context.endpoint(number);
    core =
        hasSession
            ? new CoreDriver(world, context.oracles().sessions(), endpoint)
            : CoreDriver.withoutSessions(world, endpoint);
  }

  /** Lets a follower serve every other read. */
  final ClientRequest route(ClientRequest request) {
    return ++requests % 2 == 0 ? request.atAnyReplica() : request;
  }

  /** A sender whose requests the run waits for. */
  final HistorySender sender() {
    return (request, then) -> submit(core, route(request), then);
  }

  final HistoryCalls calls(MvccChecker checker) {
    return new HistoryCalls(sender(), checker.id());
  }

  final void think(long meanNanos, Runnable action) {
    later(1 + prng.below(2 * meanNanos), action);
  }

  /** After a pause, acts on an open keyspace: mostly on the oldest one. */
  final void inSomeKeyspace(Consumer<MvccChecker> action) {
    later(
        thinkNanos(prng, profile.thinkNanos()),
        () -> {
          List<MvccChecker> open = checkers.stream().filter(each -> !each.mayBeDropped()).toList();
          if (open.isEmpty()) {
            inSomeKeyspace(action);
          } else {
            action.accept(prng.chance(3, 4) ? open.getFirst() : open.getLast());
          }
        });
  }
}
