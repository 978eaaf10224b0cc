package io.apexkv.sim.client;

import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.sim.oracle.ScanPages;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.oracle.StrictlySerializable;
import io.apexkv.sim.oracle.TimeToLive;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A run's clients of transactions, locks and scans, and the checks of what they were told. A plan
 * has all of them or none. One with a downtime has a {@link DeadlineClient}. At level 2 a {@link
 * HiddenKeyClient} joins those of transactions.
 */
public final class FeatureClients {

  private final TransactionJournal transactions;
  private final TransactionJournal locks;
  private final ScanPages scanPages = new ScanPages();
  private final List<TransactionClient> transactionClients = new ArrayList<>();
  private final List<LockClient> lockClients = new ArrayList<>();
  private final List<ScanClient> scanClients = new ArrayList<>();
  private final List<DeadlineClient> deadlineClients = new ArrayList<>();
  private final List<HiddenKeyClient> hiddenKeyClients = new ArrayList<>();

  /** Those of the world's plan. Each is cut off together with one of the other clients. */
  public FeatureClients(World world, SessionsInUse sessions) {
    transactions = new TransactionJournal(world);
    locks = new TransactionJournal(world);
    for (int i = 0; i < world.plan().workload().transactionClients(); i++) {
      int endpoint = i % (world.plan().workload().clients() + 1);
      transactionClients.add(new TransactionClient(world, transactions, sessions, i, endpoint));
      lockClients.add(new LockClient(world, locks, sessions, i, endpoint));
    }
    if (DeadlineClient.has(world, FaultKind.DOWNTIME)) {
      deadlineClients.add(new DeadlineClient(world));
    }
    if (!transactionClients.isEmpty()) {
      scanClients.add(new ScanClient(world, scanPages, transactions));
      if (world.plan().level() >= ClusterLevel.TWO) {
        hiddenKeyClients.add(new HiddenKeyClient(world, transactions));
      }
    }
  }

  /** All of them. */
  public List<SimClient> all() {
    List<SimClient> all = new ArrayList<>(transactionClients);
    all.addAll(lockClients);
    all.addAll(scanClients);
    all.addAll(deadlineClients);
    all.addAll(hiddenKeyClients);
    return all;
  }

  /** How many of them use sessions. */
  public int sessionUsers() {
    return transactionClients.size() + lockClients.size();
  }

  /** Reads every key of the transactions. */
  public void readAll() {
    transactionClients.forEach(TransactionClient::readAll);
  }

  /** Reads of {@link #readAll} without a definite answer. */
  public int unread() {
    return transactionClients.stream().mapToInt(TransactionClient::unread).sum();
  }

  /** Deletes all their keys. */
  public void deleteAll() {
    transactionClients.forEach(TransactionClient::deleteAll);
    lockClients.forEach(LockClient::deleteAll);
    scanClients.forEach(ScanClient::deleteAll);
  }

  /**
   * Judges what they were told.
   *
   * @param off names of checks that don't judge
   * @return false if a search ran out of its budget
   */
  public boolean check(Set<String> off) {
    if (!off.contains(scanPages.name())) {
      scanPages.check();
    }
    TimeToLive timeToLive = new TimeToLive();
    if (!off.contains(timeToLive.name())) {
      deadlineClients.forEach(client -> timeToLive.check(client.looks()));
    }
    StrictlySerializable serializable = new StrictlySerializable();
    if (off.contains(serializable.name())) {
      return true;
    }
    boolean isDecided = serializable.check(transactions.submissions());
    return serializable.check(locks.submissions()) && isDecided;
  }
}
