package io.apexkv.sim.plan;

import java.util.List;

/**
 * What clients do.
 *
 * @param sessionClients clients with sessions and retries
 * @param rawClients clients that pipeline plain commands on one connection and never resend
 * @param readers how many of all clients, the last ones, only read
 * @param window operations that a client may have unanswered
 * @param keys keys that all clients share
 * @param thinkNanos mean time from an answer to the client's next operation
 * @param getPercent how many operations of a hundred are GETs
 * @param putPercent how many are PUTs
 * @param delPercent how many are DELs; the rest are CAS
 * @param valueBytes length of most values, 8 or more
 * @param largePerMillion how many values of a million are as long as allowed
 * @param forwardPerMillion how many plain commands of a million are to be forwarded, and answered
 *     in their order; the others ask for redirects
 * @param keyShape which keys clients like
 * @param arrival when a client asks for the next thing
 * @param valueShape how long values are
 * @param transactionClients further clients, which make transactions on keys of their own
 * @param keyspaceClients further clients, which use {@linkplain Plan#keyspaces quorum keyspaces}
 * @param activities what clients do besides, in the order of their enum
 * @param pace divides the think time of all but the plain clients during the faults
 */
public record Workload(
    int sessionClients,
    int rawClients,
    int readers,
    int window,
    int keys,
    long thinkNanos,
    int getPercent,
    int putPercent,
    int delPercent,
    int valueBytes,
    int largePerMillion,
    int forwardPerMillion,
    KeyShape keyShape,
    Arrival arrival,
    ValueShape valueShape,
    int transactionClients,
    int keyspaceClients,
    List<ExtraWorkload> activities,
    int pace) {

  public Workload {
    activities = activities.stream().distinct().sorted().toList();
  }

  /** Whether clients do this. Most activities need clients of transactions. */
  public boolean has(ExtraWorkload activity) {
    return activities.contains(activity)
        && (transactionClients > 0 || !activity.needsTransactions());
  }

  /** Whether it has the pace of a {@link Profile}. */
  public boolean isDense() {
    return pace > 1;
  }

  /** The same with other activities. */
  public Workload withActivities(List<ExtraWorkload> others) {
    return with(thinkNanos, transactionClients, keyspaceClients, others, pace);
  }

  /** The same, whose plain clients think for long enough to keep below a rate. */
  Workload atMost(long operationsASecond) {
    long leastMillis = Math.ceilDiv(1000L * clients() * window, operationsASecond);
    long nanos = Math.max(thinkNanos, leastMillis * 1_000_000);
    return with(nanos, transactionClients, keyspaceClients, activities, pace);
  }

  /** The same, whose plain clients think so many times as long. */
  public Workload slower(int times) {
    return with(times * thinkNanos, transactionClients, keyspaceClients, activities, pace);
  }

  /** The same with so many clients of transactions. */
  public Workload withTransactionClients(int count) {
    return with(thinkNanos, count, keyspaceClients, activities, pace);
  }

  /** The same with so many clients of keyspaces. */
  public Workload withKeyspaceClients(int count) {
    return with(thinkNanos, transactionClients, count, activities, pace);
  }

  Workload withPace(int newPace) {
    return with(thinkNanos, transactionClients, keyspaceClients, activities, newPace);
  }

  private Workload with(
      long newThinkNanos,
      int newTransactionClients,
      int newKeyspaceClients,
      List<ExtraWorkload> newActivities,
      int newPace) {
    return new Workload(
        sessionClients,
        rawClients,
        readers,
        window,
        keys,
        newThinkNanos,
        getPercent,
        putPercent,
        delPercent,
        valueBytes,
        largePerMillion,
        forwardPerMillion,
        keyShape,
        arrival,
        valueShape,
        newTransactionClients,
        newKeyspaceClients,
        newActivities,
        newPace);
  }

  /** All clients but those of transactions and keyspaces. */
  public int clients() {
    return sessionClients + rawClients;
  }

  /** Whether a client, from 0, only reads. */
  public boolean onlyReads(int client) {
    return client >= clients() - readers;
  }
}
