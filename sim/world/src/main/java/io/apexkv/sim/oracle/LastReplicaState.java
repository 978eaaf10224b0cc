package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.sim.world.ReplicaView;

/**
 * Caches a replica's state after its node's last batch, so that checks can skip unchanged replicas.
 * Most batches change at most one group.
 *
 * <p>It holds everything that {@link Oracles} reads from a replica before it detects a change.
 */
@SuppressWarnings("ReferenceEquality") // an equal configuration is merely checked again
final class LastReplicaState {

  private boolean leads;
  private long term = -1;
  private long votedFor;
  private long commit;
  private long applied;
  private long last;
  private long lastTerm;
  private Configuration configuration = Configuration.FIRST;
  private int knownConfigurations;

  // The two configurations that were compared last.
  private @Nullable Configuration comparedExpected;
  private @Nullable Configuration comparedActual;

  /**
   * Records the replica's current state, and returns whether it has changed.
   *
   * @param known how many configurations of the group any leader has appended
   */
  boolean update(ReplicaView view, int known) {
    if (leads == view.leads()
        && term == view.term()
        && votedFor == view.votedFor()
        && commit == view.commitIndex()
        && applied == view.appliedIndex()
        && last == view.lastIndex()
        && lastTerm == view.termAt(last)
        && configuration == view.configuration()
        && knownConfigurations == known) {
      return false;
    }
    leads = view.leads();
    term = view.term();
    votedFor = view.votedFor();
    commit = view.commitIndex();
    applied = view.appliedIndex();
    last = view.lastIndex();
    lastTerm = view.termAt(last);
    configuration = view.configuration();
    knownConfigurations = known;
    return true;
  }

  /** Notes that two configurations are compared; false if these very two were compared last. */
  boolean isNewPair(Configuration expected, Configuration actual) {
    boolean isNew = expected != comparedExpected || actual != comparedActual;
    comparedExpected = expected;
    comparedActual = actual;
    return isNew;
  }
}
