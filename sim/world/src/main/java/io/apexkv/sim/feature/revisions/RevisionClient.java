package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistorySender;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.Scene;
import java.util.List;
import java.util.function.Consumer;

/** What the clients of this feature share. Each has a core of the real Java client. */
abstract class RevisionClient extends SimClient {
  static final long MILLI = RevisionHabits.MILLI;

  /** Of a feed. It is well below a core's time for one attempt. */
  static final long WAIT_MILLIS = 150;

  final Scene scene;
  final RevisionHabits habits;
  final Prng prng;
  final RevisionDraws draws;
  final CoreDriver core;

  /** Of all keyspaces that were opened, in that order. */
  final List<RevisionLedger> ledgers;

  /** Only those who ask for it have sessions, because some plans have few. */
  RevisionClient(Scene scene, List<RevisionLedger> ledgers, int number, boolean hasSession) {
    super(scene.world());
    this.scene = scene;
    this.ledgers = ledgers;
    habits = RevisionHabits.of(scene.plan());
    prng = new Prng(world.luck().draw(Purpose.REVISIONS, number, 0, 0));
    draws = new RevisionDraws(habits, prng, number);
    int endpoint = scene.endpoint(number);
    core =
        hasSession
            ? new CoreDriver(world, scene.oracles().sessions(), endpoint)
            : CoreDriver.withoutSessions(world, endpoint);
  }

  /** The run waits for its requests. */
  final HistorySender sender() {
    return (request, then) -> submit(core, request, then);
  }

  final HistoryCalls calls(RevisionLedger ledger) {
    return new HistoryCalls(sender(), ledger.id());
  }

  final void think(long meanNanos, Runnable action) {
    later(1 + prng.below(2 * meanNanos), action);
  }

  /** After a pause, acts on an open keyspace: mostly on the oldest one. */
  final void inSomeKeyspace(Consumer<RevisionLedger> action) {
    think(
        habits.thinkNanos(),
        () -> {
          List<RevisionLedger> open =
              ledgers.stream().filter(each -> !each.mayBeDropped()).toList();
          if (open.isEmpty()) {
            inSomeKeyspace(action);
          } else {
            action.accept(prng.chance(3, 4) ? open.getFirst() : open.getLast());
          }
        });
  }
}
