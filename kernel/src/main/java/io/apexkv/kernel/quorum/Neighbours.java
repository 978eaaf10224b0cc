package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceCodec;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What the other servers have said lately. Each sends its {@link KeyspaceReport} to all others, a
 * few times in an election timeout. A server that stays silent for two timeouts is <i>away</i>.
 */
final class Neighbours {
  private static final int AWAY_TIMEOUTS = 2;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A server's last report, and when it came. */
  private record Heard(KeyspaceReport report, long atNanos) {}

  private final Config config;
  private final KernelClock clock;
  private final StampClock stamps;
  private final PlacementView copyMap;
  private final RowWriter out;

  /** By server, including this one. */
  private final LongMap<Heard> heard = new LongMap<>();

  /** The millisecond in which the clocks were last counted, unless a report has come since. */
  private long countedMillis = Long.MIN_VALUE;

  private int nearClocks;
  private int farClocks;

  Neighbours(
      Config config, KernelClock clock, StampClock stamps, PlacementView copyMap, RowWriter out) {
    this.config = config;
    this.clock = clock;
    this.stamps = stamps;
    this.copyMap = copyMap;
    this.out = out;
  }

  /** Takes HOLDINGS; false if it is malformed. */
  boolean accept(int peer, ByteBuffer buffer, int body, int end) {
    KeyspaceReport report = KeyspaceCodec.decodeReport(buffer, body, end - body);
    if (report != null) {
      heard.put(peer, new Heard(report, clock.nowNanos()));
      stamps.see(report.lastStamp());
      countedMillis = Long.MIN_VALUE;
    }
    return report != null;
  }

  /** Tells all others what this server has. */
  void tell(KeyspaceReport own) {
    heard.put(config.node(), new Heard(own, clock.nowNanos()));
    ByteBuffer bytes = KeyspaceCodec.encode(own);
    for (ServerRow server : copyMap.map().servers()) {
      out.send(server.id(), PeerFrame.HOLDINGS, bytes);
    }
  }

  void peerDown(int peer) {
    heard.remove(peer);
  }

  /** A server's last report; null if it is away. */
  @Nullable
  KeyspaceReport reportOf(int server) {
    Heard last = heard.get(server);
    return last != null && isRecent(server, last) ? last.report() : null;
  }

  private boolean isRecent(int server, Heard last) {
    long timeoutNanos = AWAY_TIMEOUTS * config.timing().electionTimeoutNanos();
    return !out.isOverdue(clock.nowNanos(), server, last.atNanos(), timeoutNanos);
  }

  /** The servers that serve a keyspace, and are not away. */
  long reachable(PreferenceLists lists) {
    long reachable = 0;
    for (int place = 0; place < lists.servers().size(); place++) {
      KeyspaceReport report = reportOf(lists.servers().get(place).id());
      reachable |= report != null && report.holding(lists.keyspace.id()) != null ? 1L << place : 0;
    }
    return reachable;
  }

  /** The clocks of the other servers that are not away, in the order of the map. */
  List<KeyspaceReport.Clock> clocks() {
    List<KeyspaceReport.Clock> clocks = new ArrayList<>();
    for (ServerRow server : copyMap.map().servers()) {
      Heard last = heard.get(server.id());
      if (last != null && isOther(server.id(), last)) {
        clocks.add(new KeyspaceReport.Clock(server.id(), aheadMillis(last)));
      }
    }
    return clocks;
  }

  /**
   * Whether this server's clock is more than a minute from those of most servers. Its stamps would
   * then win against all later writes, or lose against all earlier ones.
   */
  boolean isOwnClockWrong() {
    countClocks();
    return farClocks > nearClocks + 1;
  }

  /** How many other servers have a clock within a minute of this one's. */
  int nearClocks() {
    countClocks();
    return nearClocks;
  }

  private void countClocks() {
    if (countedMillis == clock.wallMillis()) {
      return;
    }
    countedMillis = clock.wallMillis();
    nearClocks = 0;
    farClocks = 0;
    for (int i = heard.first(); i >= 0; i = heard.next(i)) {
      if (isOther(heard.keyAt(i), heard.valueAt(i))) {
        boolean isFar = Math.abs(aheadMillis(heard.valueAt(i))) > Stamp.MAX_AHEAD_MILLIS;
        farClocks += isFar ? 1 : 0;
        nearClocks += isFar ? 0 : 1;
      }
    }
  }

  private boolean isOther(long server, Heard last) {
    return server != config.node() && isRecent((int) server, last);
  }

  private long aheadMillis(Heard last) {
    long sinceMillis = (clock.nowNanos() - last.atNanos()) / NANOS_PER_MILLI;
    return last.report().wallMillis() + sinceMillis - clock.wallMillis();
  }
}
