package io.apexkv.kernel.map;

import io.apexkv.kernel.base.Nullable;
import java.util.List;

/**
 * What a server says about its quorum keyspaces: to other servers, and in answer to GET_KEYSPACES.
 *
 * @param wallMillis its clock, in Unix time
 * @param lastStamp the time of the highest stamp that it has given or seen
 * @param holdings ascending by keyspace; none while it loads its copies, or has no memory for them
 * @param counts of the requests that it has coordinated since it started
 * @param clocks of the other servers that it hears; servers do not tell each other these
 * @param lead how its stamps stand to its clock
 * @param keptMapVersion it has this map also after a crash; 0 unless the map has dropped names
 */
public record KeyspaceReport(
    long wallMillis,
    long lastStamp,
    List<Holding> holdings,
    Counts counts,
    List<Clock> clocks,
    Lead lead,
    long keptMapVersion) {
  /**
   * Requests of clients.
   *
   * @param reads that were answered
   * @param writes that were acknowledged
   * @param sloppy those of both for which a server stood in
   * @param repairs reads that first wrote their result to copies that lacked it
   * @param failed reads and writes that reached no quorum
   */
  public record Counts(long reads, long writes, long sloppy, long repairs, long failed) {
    public static final Counts NONE = new Counts(0, 0, 0, 0, 0);
  }

  /**
   * Another server's clock.
   *
   * @param aheadMillis of the reporting server's clock; negative if it is behind. It is too low by
   *     the time that a message takes
   */
  public record Clock(int server, long aheadMillis) {}

  /**
   * What is left of clocks that were ahead.
   *
   * @param millis by which its new stamps are ahead of its clock: see {@link
   *     KeyspaceTable#stampMillis}
   * @param stampAhead the time of a stamp that it has stored, and that is more than a minute ahead
   *     of its new ones. Writes fail because of it. 0 if there is none
   */
  public record Lead(long millis, long stampAhead) {
    public static final Lead NONE = new Lead(0, 0);
  }

  /** Of a server whose stamps follow its clock, and whose map has no dropped names. */
  public KeyspaceReport(
      long wallMillis, long lastStamp, List<Holding> holdings, Counts counts, List<Clock> clocks) {
    this(wallMillis, lastStamp, holdings, counts, clocks, Lead.NONE, 0);
  }

  /** The time that a new stamp has on that server, in milliseconds. */
  public long stampMillis() {
    return wallMillis + lead.millis();
  }

  public KeyspaceReport {
    holdings = List.copyOf(holdings);
    clocks = List.copyOf(clocks);
  }

  /** What the server has of a keyspace; null if it does not serve it now. */
  public @Nullable Holding holding(int keyspace) {
    for (Holding holding : holdings) {
      if (holding.keyspace() == keyspace) {
        return holding;
      }
    }
    return null;
  }
}
