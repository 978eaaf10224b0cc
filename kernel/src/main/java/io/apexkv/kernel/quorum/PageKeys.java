package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.wire.PeerFrame;

/**
 * The first step of a page: which keys it may have. It asks all servers with copies, in one epoch,
 * until each partition has a read quorum. One of these copies has each acknowledged write, so no
 * key is missing up to the place where the shortest list ends.
 */
final class PageKeys {
  private final Config config;
  private final KernelClock clock;
  private final RowWriter out;
  private final PreferenceLists lists;
  private final Listing.Question question;
  private final KeyWindow window;

  /** The servers with copies; those that have the question; and those that have listed keys. */
  private final long holders;

  private long asked;
  private long answered;

  /** Those that have refused. They are asked again at the next tick. */
  private long refused;

  private long resendAtNanos;

  /**
   * @param mostValueBytes about what the values of all keys may have together
   */
  PageKeys(
      Config config,
      KernelClock clock,
      RowWriter out,
      PreferenceLists lists,
      KeyRange range,
      int mostKeys,
      int mostValueBytes) {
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
    int servers = Math.max(1, Long.bitCount(holders)); // a refounding may have given up all
    int shareBytes = 1 + mostValueBytes / servers * keyspace.settings().copies();
    question =
        new Listing.Question(
            out.nextId(), keyspace.id(), keyspace.epoch(), range, mostKeys, shareBytes);
    window = new KeyWindow(range, mostKeys, config.memory().chunkBytes());
    resendAtNanos = clock.nowNanos() + config.timing().overdueNanos();
  }

  /** What its sets of servers refer to. */
  PreferenceLists lists() {
    return lists;
  }

  /** Asks the servers that are reachable and lack the question, as far as there is room. */
  void ask(Lister local) {
    for (long left = holders & lists.reachable & ~asked; left != 0; left &= left - 1) {
      int server = lists.servers().get(Long.numberOfTrailingZeros(left)).id();
      boolean isSent =
          server == config.node()
              ? local.ask(server, question)
              : out.send(server, PeerFrame.LIST, question.encode());
      asked |= isSent ? Long.lowestOneBit(left) : 0;
    }
  }

  /** Time has passed: questions that were refused, or may be lost, are to be asked again. */
  void tick() {
    asked &= lists.reachable & ~refused;
    refused = 0;
    if (clock.nowNanos() >= resendAtNanos) {
      resendAtNanos = clock.nowNanos() + config.timing().overdueNanos();
      asked = 0;
    }
    asked |= answered;
  }

  /** Takes an answer, if it is to this question. */
  void answered(int server, Listing.Answer answer) {
    if (answer.id() != question.id()) {
      return;
    }
    if (answer.isServed()) {
      answered |= lists.setOf(server);
      window.cut(answer.end());
      answer.keys().forEach(window::add);
    } else {
      refused |= lists.setOf(server);
    }
  }

  /** Whether {@link #window} has all keys of its range. */
  boolean isWhole() {
    return withoutQuorum(answered) < 0;
  }

  KeyWindow window() {
    return window;
  }

  /** Whether the servers that are reachable can still make it whole. */
  boolean hasHope() {
    return withoutQuorum(answered | lists.reachable) < 0;
  }

  /** The first partition of which some servers are no read quorum; -1 if there is none. */
  private int withoutQuorum(long servers) {
    for (int partition = 0; partition < Keyspace.PARTITIONS; partition++) {
      if (!lists.isMet(partition, servers, 0, lists.keyspace.settings().read())) {
        return partition;
      }
    }
    return -1;
  }

  /** The error for the client, while it is not whole. */
  String noQuorum() {
    KeyspaceSettings settings = lists.keyspace.settings();
    int partition = withoutQuorum(hasHope() ? answered : answered | lists.reachable);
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
        + (hasHope() ? ", and " + Long.bitCount(old & answered) + " answered in time" : "")
        + ". Try again, or ask another node";
  }
}
