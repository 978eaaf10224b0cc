package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.backup.ChangeStreamReader.Capture;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.backup.client.CutFinder.Cut;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The state machine that saves all groups. First the leaders confirm with a majority how far their
 * logs are committed. After that any node can give a snapshot that reaches so far. To show one
 * moment, the backup also captures each group's changes, finds a consistent cut, and rolls the
 * snapshots forward to it. Without a cut, it fails.
 *
 * <p>A <i>step</i> is one {@link State} for one group. A failed attempt is repeated at the next
 * node, until the step's timeout has passed and every node has failed. A group whose capture is
 * lost is copied again in the next <i>pass</i>.
 */
public final class Backup implements AutoCloseable {
  /** What to do if the cluster does not serve a step. */
  public static final String REMEDY =
      "A backup needs a majority of the nodes, and an intact copy of every key. Check with"
          + " 'apex status', then try again.";

  private static final String CUT_REMEDY =
      "Check with 'apex status' that every group has a leader. If the cluster is overloaded or"
          + " distant, raise --timeout or --max-pause, or run the command closer to the nodes.";
  private static final String PASS_REMEDY =
      "Check with 'apex status'. Use a faster network or disk, or a time with fewer writes.";

  private static final int MAX_PASSES = 5;
  private static final long MILLI = 1_000_000;
  private static final long RETRY_NANOS = 50 * MILLI;
  private static final long SNAPSHOT_POLL_NANOS = 2 * MILLI;
  private static final long CHANGES_POLL_NANOS = 5 * MILLI;

  /** What the backup does. Every state may lead to {@link #ENDED}. */
  public enum State {
    READING_INDEX,
    CAPTURING,
    COPYING,
    FINDING_CUT,
    /** Waits until all changes up to the cut have arrived. */
    CATCHING_UP,
    ROLLING_FORWARD,
    ENDED;

    private boolean leadsTo(State next) {
      return switch (this) {
        case READING_INDEX -> next == READING_INDEX || next == CAPTURING || next == COPYING;
        case CAPTURING, COPYING -> next == CAPTURING || next == COPYING || next == FINDING_CUT;
        case FINDING_CUT -> next == CATCHING_UP;
        case CATCHING_UP -> next == ROLLING_FORWARD || next == CAPTURING;
        case ROLLING_FORWARD -> next == ROLLING_FORWARD;
        case ENDED -> false;
      };
    }
  }

  /**
   * The settings of a backup.
   *
   * @param maxPauseMillis the bound of a pause that {@link CutFinder} doubles; 0 to save each group
   *     at its own moment
   * @param timeoutNanos of each step
   * @param pieceBytes the size of a fetch, a multiple of a block's payload
   * @param asksForItems whether a group of up to one piece may come without a snapshot
   */
  public record Options(
      int groups, int maxPauseMillis, long timeoutNanos, int pieceBytes, boolean asksForItems) {}

  /** How a backup has ended. */
  public sealed interface Result {}

  /**
   * All groups are in the storage.
   *
   * @param isPointInTime whether they show one moment
   * @param pauseMillis the longest pause of writes; 0 if there was none
   */
  public record Saved(boolean isPointInTime, long pauseMillis) implements Result {}

  /** The backup has failed. {@code lastReason} is the last node's error. */
  public record Failed(String problem, String remedy, String lastReason) implements Result {}

  /**
   * The current step.
   *
   * @param copiedBytes of the snapshots that are complete
   * @param totalBytes of the snapshot that is being fetched; 0 until a node offers it
   */
  public record Progress(
      State state, int group, long copiedBytes, long fetchedBytes, long totalBytes) {}

  /** A group's capture on one node. Its snapshot must include {@code startVersion}. */
  private record Captured(
      ChangeFetcher fetcher, Capture capture, long startVersion, GroupSpool spool) {}

  private final BackupNetwork network;
  private final BackupStorage storage;
  private final Options options;
  private final Consumer<Result> onEnd;
  private final Sources sources;
  private final CutFinder cutFinder;
  private final TreeMap<String, ChangeFetcher> fetchersByAddress = new TreeMap<>();

  /** By group. Empty unless the backup {@link #usesCut}. */
  private final TreeMap<Integer, Captured> captured = new TreeMap<>();

  /** By group, less 1. */
  private final long[] readIndexes;

  private State state = State.READING_INDEX;
  private int group;
  private long deadlineNanos;
  private int failedPasses;
  private long copiedBytes;

  /** Only while {@link State#COPYING}. */
  private @Nullable SnapshotCopy copy;

  /** From {@link State#CATCHING_UP} on. */
  private Cut cut = new Cut(List.of(), 0);

  /** Starts a backup. */
  public Backup(
      BackupNetwork network, BackupStorage storage, Options options, Consumer<Result> onEnd) {
    this.network = network;
    this.storage = storage;
    this.options = options;
    this.onEnd = onEnd;
    readIndexes = new long[options.groups];
    sources = new Sources(network, this::retry);
    cutFinder =
        new CutFinder(network, options.groups, options.maxPauseMillis, this::found, sources::fail);
    enter(State.READING_INDEX, 1);
  }

  public Progress progress() {
    return copy == null
        ? new Progress(state, group, copiedBytes, 0, 0)
        : new Progress(state, group, copiedBytes, copy.fetchedBytes(), copy.totalBytes());
  }

  private boolean usesCut() {
    return options.groups > 1 && options.maxPauseMillis > 0;
  }

  private void enter(State next, int nextGroup) {
    Check.that(state.leadsTo(next), "a backup's state transition is legal", next.ordinal());
    state = next;
    group = nextGroup;
    deadlineNanos = network.nowNanos() + options.timeoutNanos;
    sources.forgetFailures();
    attempt();
  }

  private void attempt() {
    switch (state) {
      case READING_INDEX ->
          sources.ask(ClientCommand.READ_INDEX, ClientAnswer.INDEX, this::readIndex, group);
      case CAPTURING -> capture();
      case COPYING -> awaitSnapshot(network.nowNanos() + options.timeoutNanos, false);
      case FINDING_CUT -> cutFinder.search(sources.address());
      case CATCHING_UP -> catchUp();
      case ROLLING_FORWARD -> network.after(0, this::rollForward); // the host shows progress
      case ENDED -> {}
    }
  }

  private boolean hasPassed(long nanos) {
    return network.nowNanos() - nanos >= 0;
  }

  private void retry(String reason) {
    closeCopy();
    if (!ErrorCause.NOT_ALLOWED.matches(reason)
        && !(hasPassed(deadlineNanos) && sources.haveAllFailed())) {
      network.after(RETRY_NANOS, this::attempt);
    } else if (state == State.FINDING_CUT) {
      end(failure("find a consistent cut of all groups", sources.failures(), CUT_REMEDY, reason));
    } else {
      String step =
          switch (state) {
            case READING_INDEX -> "reach a leader of group ";
            case CAPTURING -> "capture the changes of group ";
            default -> "copy group ";
          };
      end(failure(step + group, sources.failures(), REMEDY, reason));
    }
  }

  private static Failed failure(String step, String details, String remedy, String reason) {
    return new Failed("can't " + step + ", so no backup was written." + details, remedy, reason);
  }

  private void readIndex(@Nullable ByteBuffer response) {
    if (response == null || response.limit() < Long.BYTES) {
      sources.fail("its answer has no index");
      return;
    }
    readIndexes[group - 1] = response.getLong();
    if (group < options.groups) {
      enter(State.READING_INDEX, group + 1);
    } else {
      enter(usesCut() ? State.CAPTURING : State.COPYING, 1);
    }
  }

  private void capture() {
    ChangeFetcher fetcher =
        fetchersByAddress.compute(
            sources.address(),
            (address, old) ->
                old == null || old.endReason() != null
                    ? new ChangeFetcher(network, address, options.pieceBytes)
                    : old);
    Consumer<ByteBuffer> granted =
        answer -> {
          long version = answer.getLong(0);
          GroupSpool spool = new GroupSpool(storage);
          Capture capture = fetcher.begin(group, version, spool);
          captured.put(group, new Captured(fetcher, capture, version, spool));
          if (spool.takeItems(answer)) {
            continuePass();
          } else {
            enter(State.COPYING, group);
          }
        };
    long[] fields = {group, readIndexes[group - 1], options.pieceBytes};
    fetcher.request(Arrays.copyOf(fields, options.asksForItems ? 3 : 2), granted, sources::fail);
  }

  private void awaitSnapshot(long untilNanos, boolean wasReplaced) {
    if (hasPassed(untilNanos)) {
      sources.fail("it did not save the group in time; raise --timeout");
      return;
    }
    Captured capture = captured.get(group);
    long version = capture == null ? readIndexes[group - 1] : capture.startVersion;
    boolean isOneMoment = options.maxPauseMillis > 0;
    long kind = isOneMoment ? SnapshotOffer.POINT_IN_TIME : SnapshotOffer.TAKES_TABLES;
    Consumer<@Nullable ByteBuffer> then =
        offer -> {
          if (offer == null) {
            network.after(SNAPSHOT_POLL_NANOS, () -> awaitSnapshot(untilNanos, wasReplaced));
          } else {
            copy(offer, version, wasReplaced);
          }
        };
    sources.ask(ClientCommand.SAVE_SNAPSHOT, ClientAnswer.SNAPSHOT, then, group, version, kind);
  }

  private void copy(ByteBuffer offer, long minVersion, boolean wasReplaced) {
    SnapshotHeader header =
        offer.limit() < SnapshotOffer.SNAPSHOT_BYTES
            ? null
            : SnapshotHeader.decode(offer, SnapshotOffer.HEADER_AT);
    if (header == null || header.group() != group || header.index() < minVersion) {
      sources.fail("it offers another snapshot than the one that was asked for");
      return;
    }
    long offeredNanos = network.nowNanos();
    copy =
        new SnapshotCopy(
            sources,
            storage,
            header,
            options.pieceBytes,
            usesCut() ? captureOf(group).spool.beginSnapshot() : beginGroup(),
            written -> copied(written, offeredNanos, wasReplaced));
    copy.copy(SnapshotOffer.sequence(offer, 0));
  }

  private Consumer<ByteBuffer> beginGroup() {
    storage.beginGroup();
    return storage::add;
  }

  /** A node that was writing a snapshot already replaces the offered one, but keeps the next. */
  private void copied(@Nullable SnapshotHeader written, long offeredNanos, boolean wasReplaced) {
    closeCopy();
    if (written == null && !wasReplaced) {
      awaitSnapshot(network.nowNanos() + options.timeoutNanos, true);
    } else if (written == null) {
      sources.fail(
          "it replaces its snapshots faster than they are copied; use a faster network, or raise"
              + " its --log-budget");
    } else if (usesCut()) {
      copiedBytes += written.payloadBytes();
      captureOf(group).spool.endSnapshot(written);
      continuePass();
    } else {
      copiedBytes += written.payloadBytes();
      storage.endGroup(written, offeredNanos);
      continueWithNextGroup();
    }
  }

  private void continueWithNextGroup() {
    if (group < options.groups) {
      enter(state, group + 1);
    } else {
      Check.that(
          options.maxPauseMillis == 0 || options.groups == 1 || cut.positions().size() == group,
          "a backup that may pause ends only with a cut");
      end(new Saved(usesCut() || options.groups == 1, cutFinder.longestPauseMillis()));
    }
  }

  private void continuePass() {
    int missing = 1;
    while (captured.containsKey(missing)) {
      missing++;
    }
    if (missing <= options.groups) {
      enter(State.CAPTURING, missing);
    } else if (lostGroups().isEmpty()) {
      enter(State.FINDING_CUT, 0);
    } else {
      failPass();
    }
  }

  private List<Integer> lostGroups() {
    List<Integer> lost = new ArrayList<>(captured.keySet());
    lost.removeIf(each -> !captureOf(each).capture.isLost());
    return lost;
  }

  /** Drops the groups whose captures are lost. The next pass begins at another node. */
  private void failPass() {
    String problem = "";
    for (int lost : lostGroups()) {
      ChangeFetcher fetcher = captureOf(lost).fetcher;
      String replaced = "it replaced its replica of group " + lost;
      problem = fetcher.address + ": " + Objects.requireNonNullElse(fetcher.endReason(), replaced);
      if (fetcher.address.equals(sources.address())) {
        sources.failOver();
      }
      Objects.requireNonNull(captured.remove(lost)).spool.close();
    }
    if (++failedPasses < MAX_PASSES) {
      continuePass();
    } else {
      end(failure("capture the writes during the backup", " " + problem + ".", PASS_REMEDY, ""));
    }
  }

  private void found(Cut found) {
    cut = found;
    enter(State.CATCHING_UP, 0);
  }

  private void catchUp() {
    for (LeaderPosition at : cut.positions()) {
      Captured source = captureOf((int) at.group());
      if (source.spool.snapshotVersion() > at.version()) { // possible with unsafe durability
        source.fetcher.end("group " + at.group() + " has lost writes");
      } else if (source.capture.version() >= at.version()) {
        continue;
      } else if (!source.capture.isLost() && hasPassed(deadlineNanos)) {
        source.fetcher.end("its replica of group " + at.group() + " lags");
      }
      if (source.capture.isLost()) {
        failPass();
      } else {
        network.after(CHANGES_POLL_NANOS, this::catchUp);
      }
      return;
    }
    endFetchers();
    enter(State.ROLLING_FORWARD, 1);
  }

  private void rollForward() {
    try (GroupSpool spool = Objects.requireNonNull(captured.remove(group)).spool) {
      spool.rollForward(cut.positions().get(group - 1), cut.atNanos(), options.pieceBytes);
    }
    continueWithNextGroup();
  }

  private Captured captureOf(int number) {
    return Objects.requireNonNull(captured.get(number));
  }

  private void end(Result result) {
    close();
    onEnd.accept(result);
  }

  private void closeCopy() {
    if (copy != null) {
      copy.close();
      copy = null;
    }
  }

  private void endFetchers() {
    fetchersByAddress.values().forEach(fetcher -> fetcher.end("the backup has ended"));
  }

  /** Frees connections and storage. To cancel a backup, also stop running its callbacks. */
  @Override
  public void close() {
    state = State.ENDED;
    sources.disconnect();
    closeCopy();
    endFetchers();
    captured.values().forEach(each -> each.spool.close());
    captured.clear();
  }
}
