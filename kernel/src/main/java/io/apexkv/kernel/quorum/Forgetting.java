package io.apexkv.kernel.quorum;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.Horizons;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.quorum.storage.Stamp;
import java.util.function.IntFunction;

/**
 * Decides which tombstones may go, on the leader of group 0. Age alone is never enough: a server
 * that was away could bring a deleted key back. So each step waits for all servers of the map.
 *
 * <pre>
 *   step      when                                      from then on
 *   seal S    a tombstone is older than the grace time  nobody takes a new write or hint up to S
 *   close S   no server has a hint left                 no copy takes a hint up to S
 *   forget S  each copy has pulled from all others,     the tombstones up to S are removed, and no
 *             after these had closed S                  copy takes any write up to S
 * </pre>
 *
 * After the second step the writes up to S are a fixed set. Before the third, every copy has the
 * newest of them. So nobody has a value that a forgotten tombstone had deleted.
 *
 * <p>A full copy may catch up only to an earlier time than S. The third step is then taken for that
 * time first, which frees space.
 *
 * <p>A full copy may omit the tombstones of keys that it lacks. It first notes that it {@linkplain
 * io.apexkv.kernel.quorum.storage.Note#hasAllValues takes no further values} for such keys, and
 * then pulls again.
 */
final class Forgetting {
  private Forgetting() {}

  /**
   * The next horizons of a keyspace; the same if nothing is to do now.
   *
   * @param reports by server: what it has said lately, or null
   */
  static Horizons next(
      ClusterMap map, Keyspace keyspace, IntFunction<@Nullable KeyspaceReport> reports) {
    Horizons now = keyspace.horizons();
    Horizons next = step(map, keyspace, reports);
    Check.that(
        next.sealed() >= now.sealed()
            && next.closed() >= now.closed()
            && next.forgotten() >= now.forgotten(),
        "horizons never go back");
    Check.that(
        next.closed() <= Math.max(now.closed(), now.sealed())
            && next.forgotten() <= Math.max(now.forgotten(), now.closed()),
        "a time is sealed, closed and forgotten in separate maps");
    return next;
  }

  private static Horizons step(
      ClusterMap map, Keyspace keyspace, IntFunction<@Nullable KeyspaceReport> reports) {
    Horizons now = keyspace.horizons();
    long slowestMillis = Long.MAX_VALUE;
    long oldestTombstone = Long.MAX_VALUE;
    long lastStamp = 0;
    long drained = Long.MAX_VALUE;
    long caughtUp = Long.MAX_VALUE;
    for (ServerRow server : map.servers()) {
      if (server.state() == ServerRow.State.LOST && keyspace.partitionsOn(server.id()) == 0) {
        continue; // it stays in the map until its replicas have a successor
      }
      KeyspaceReport report = reports.apply(server.id());
      Holding holding = report == null ? null : report.holding(keyspace.id());
      if (report == null || holding == null || holding.epoch() != keyspace.epoch()) {
        return now;
      }
      slowestMillis = Math.min(slowestMillis, report.stampMillis());
      lastStamp = Math.max(lastStamp, report.lastStamp());
      drained = Math.min(drained, holding.steps().drained());
      caughtUp = Math.min(caughtUp, holding.steps().caughtUp());
      if (holding.oldestTombstone() > now.forgotten()) {
        oldestTombstone = Math.min(oldestTombstone, holding.oldestTombstone());
      }
    }
    if (now.sealed() > now.closed()) {
      return drained >= now.sealed()
          ? new Horizons(now.sealed(), now.sealed(), now.forgotten())
          : now;
    }
    if (now.closed() > now.forgotten()) {
      boolean mayForget =
          caughtUp >= Math.min(now.closed(), oldestTombstone) && !keyspace.isMoving();
      return mayForget
          ? new Horizons(now.sealed(), now.closed(), Math.min(now.closed(), caughtUp))
          : now;
    }
    long graceMillis = keyspace.settings().graceMillis();
    long oldEnough = Stamp.time(slowestMillis - graceMillis);
    boolean isDue =
        oldestTombstone <= oldEnough
            && Stamp.millis(now.sealed()) + graceMillis <= Stamp.millis(oldEnough);
    // Horizons never go back. So they do not follow clocks that jump ahead, unless stamps have.
    long sealed = Math.min(oldEnough, Math.max(lastStamp, oldestTombstone));
    return isDue ? new Horizons(sealed, now.closed(), now.forgotten()) : now;
  }
}
