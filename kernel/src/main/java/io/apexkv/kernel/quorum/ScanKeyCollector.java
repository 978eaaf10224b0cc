package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.wire.PeerFrame;

/**
 * Phase one of a quorum scan page: collects the candidate keys. It asks all servers with copies, in
 * one epoch, until each partition has a read quorum. One of these copies has each acknowledged
 * write, so no key is missing up to the end of the shortest list.
 */
final class ScanKeyCollector {
  private final Config config;
  private final KernelClock clock;
  private final RowWriter out;
  private final PreferenceLists lists;
  private final KeyListFrames.Request question;
  private final KeyWindow window;

  /** Bit sets of the servers that have copies, that were asked, and that have answered. */
  private final long holders;

  private long asked;
  private long answered;

  /** The servers that have refused. They are asked again at the next tick. */
  private long refused;

  private long askedNanos;

  /**
   * @param maxValueBytes the approximate limit on the total size of the values
   */
  ScanKeyCollector(
      Config config,
      KernelClock clock,
      RowWriter out,
      PreferenceLists lists,
      KeyRange range,
      int maxKeys,
      int maxValueBytes) {
    this.config = config;
    this.clock = clock;
    this.out = out;
    this.lists = lists;
    long all = 0;
    for (int partition = 0; partition < Keyspace.PARTITIONS; partition++) {
      all |= lists.copies(partition);
    }
    holders = all;
    Keyspace keyspace = lists.keyspace;
    int servers = Math.max(1, Long.bitCount(holders)); // a refounding may have removed all
    int shareBytes = 1 + maxValueBytes / servers * keyspace.settings().copies();
    question =
        new KeyListFrames.Request(
            out.nextId(), keyspace.id(), keyspace.epoch(), range, maxKeys, shareBytes);
    window = new KeyWindow(range, maxKeys, config.memory().chunkBytes());
    askedNanos = clock.nowNanos();
  }

  /** The preference lists that the server bit sets refer to. */
  PreferenceLists lists() {
    return lists;
  }

  /** Sends the request to reachable servers that were not asked yet, as far as buffers allow. */
  void ask(KeyListResponder local) {
    for (long left = holders & lists.reachable & ~asked; left != 0; left &= left - 1) {
      int server = lists.servers().get(Long.numberOfTrailingZeros(left)).id();
      boolean isSent =
          server == config.node()
              ? local.ask(server, question)
              : out.send(server, PeerFrame.LIST, question.encode());
      asked |= isSent ? Long.lowestOneBit(left) : 0;
    }
  }

  /** Schedules retries of requests that were refused or may be lost. */
  void tick() {
    asked &= lists.reachable & ~refused;
    refused = 0;
    if (out.isOverdue(
        clock.nowNanos(), Outbox.ANY_PEER, askedNanos, config.timing().overdueNanos())) {
      askedNanos = clock.nowNanos();
      asked = 0;
    }
    asked |= answered;
  }

  /** Accepts an answer, if it matches the request. */
  void answered(int server, KeyListFrames.Answer answer) {
    if (answer.id() != question.id()) {
      return;
    }
    if (answer.isServed()) {
      answered |= lists.setOf(server);
      window.truncate(answer.end());
      answer.keys().forEach(window::add);
    } else {
      refused |= lists.setOf(server);
    }
  }

  /** Whether {@link #window} has all keys of its range. */
  boolean isComplete() {
    return withoutQuorum(answered) < 0;
  }

  KeyWindow window() {
    return window;
  }

  /** Whether the reachable servers can still give every partition a read quorum. */
  boolean canReachQuorum() {
    return withoutQuorum(answered | lists.reachable) < 0;
  }

  /** The first partition for which {@code servers} are not a read quorum; -1 if there is none. */
  private int withoutQuorum(long servers) {
    for (int partition = 0; partition < Keyspace.PARTITIONS; partition++) {
      if (!lists.isMet(partition, servers, 0, lists.keyspace.settings().read())) {
        return partition;
      }
    }
    return -1;
  }

  /** The error for the client, while a quorum is missing. */
  String noQuorum() {
    KeyspaceSettings settings = lists.keyspace.settings();
    int partition = withoutQuorum(canReachQuorum() ? answered : answered | lists.reachable);
    long old = lists.old(partition);
    return "NO_QUORUM: a scan of '"
        + settings.name()
        + "' needs "
        + settings.read()
        + " of "
        + settings.copies()
        + (lists.keyspace.isMoving() ? " old copies and as many new ones" : " copies")
        + " of every partition; of partition "
        + partition
        + " this node reaches "
        + Long.bitCount(old & lists.reachable)
        + (canReachQuorum() ? ", and " + Long.bitCount(old & answered) + " answered in time" : "")
        + ". Try again, or ask another node";
  }
}
