package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The snapshots of a node's groups. After a boot the newest one of each group is loaded, while the
 * node serves Raft already. From then on the groups are saved, one after the other, as the log
 * grows.
 *
 * <p>There is one job at a time, a group to load or to save, and each {@link #flush} does a little
 * of it.
 */
public final class Snapshots implements SnapshotScheduler {

  /** Chunks of memory that it takes for good. */
  public static final int CHUNKS = 2;

  /** What found no room, on disk or in memory, is tried again after this time. */
  private static final long RETRY_NANOS = 1_000_000_000L;

  /** A save hangs if one step takes so long. Its sync may have to flush the whole file. */
  private static final long HANG_NANOS = 30_000_000_000L;

  /** In place of a group. */
  private static final long NONE = -1;

  /** Hears that neither a group's snapshots nor its log can give it its state. */
  public interface Losses {
    /** Has to {@link #lose} the group. */
    void stateLost(long group);
  }

  private final Knobs knobs;
  private final Wal wal;
  private final TraceQueue traces;
  private final Losses losses;
  private final SnapshotFiles files;
  private final SnapshotWriter writer;
  private final SnapshotReader reader;
  private final SnapshotDemand demand;
  private final SnapshotSpace space;
  private final int longestItemBytes;

  private final Pace pace;

  private final List<GroupState> groups = new ArrayList<>();

  /** Those whose state is still to be loaded, in the order in which that is tried. */
  private final ArrayDeque<GroupState> unloaded = new ArrayDeque<>();

  /** By group, until it is loaded. */
  private final TreeMap<Long, SnapshotSalvage.Order> salvages = new TreeMap<>();

  private SnapshotListener tables = SnapshotListener.NONE;
  private long nextSequence;

  private @Nullable SnapshotSave save;
  private @Nullable SnapshotLoad load;
  private boolean isMakingFile;

  /** Whether a file was made since the last flush, which is when a save can begin with it. */
  private boolean hasNewFile;

  private boolean isDeleting;
  private boolean hasMore;
  private boolean wasOverdrawn;

  /** The group into whose next file a snapshot of another server comes, if any. */
  private long reservedGroup = NONE;

  /** The group that a client has asked to save since the last flush, if any. */
  private long requestedGroup = NONE;

  /** The group that is being saved, or was last. */
  private long savedGroup = NONE;

  /** The group that is being saved for a client, if any. */
  private long savedOnRequest = NONE;

  private long retryAtNanos = TimerQueue.NONE;

  /** When saving counts as hanging, unless it takes another step. */
  private long hangsAtNanos = Long.MIN_VALUE;

  /**
   * Snapshots that are not found yet.
   *
   * @param halt stops the node if its disk fails
   */
  public Snapshots(
      Config config,
      Disk disk,
      Wal wal,
      TraceQueue traces,
      RepairTracker repairs,
      Losses losses,
      Halt halt) {
    knobs = config.knobs();
    this.wal = wal;
    this.traces = traces;
    this.losses = losses;
    ByteBuffer[] chunks = {take(config.memory()), take(config.memory())};
    Sectors sectors = Sectors.ofLog(config.cluster(), config.node());
    files = new SnapshotFiles(disk, sectors, chunks[0], traces, repairs, halt, knobs);
    writer = new SnapshotWriter(disk, sectors, chunks, halt);
    reader = new SnapshotReader(disk, sectors, chunks, halt);
    demand = new SnapshotDemand(config, wal);
    space = new SnapshotSpace(groups, files, this::usesNextFile);
    Limits limits = config.limits();
    int markBytes = Items.bytes(HiddenKeys.BYTES, 0) + Long.BYTES; // it changes with its key
    longestItemBytes = Items.longestBytes(limits.maxValueBytes()) + markBytes;
    pace = Pace.ofSave(wal);
  }

  private static ByteBuffer take(Memory memory) {
    ByteBuffer chunk = memory.take();
    if (chunk == null) {
      throw new IllegalArgumentException(
          "snapshots need " + CHUNKS + " chunks of memory of " + memory.chunkBytes() + " bytes");
    }
    return chunk;
  }

  /**
   * Finds the newest snapshot of each group among the files of the data directory.
   *
   * @param rows as {@link io.apexkv.kernel.Host#diskList} describes them
   */
  public void find(ByteBuffer rows, int length, Runnable then) {
    files.find(rows, length, then);
  }

  /** The newest snapshot of a group, or null if there is none. */
  public @Nullable SnapshotHeader newest(long group) {
    return files.newest(group);
  }

  /** The files, of which others read the newest and write the next ones. */
  public SnapshotFiles files() {
    return files;
  }

  /** From now on the tables that snapshots name are kept there. */
  public void keepTablesIn(SnapshotListener keeper) {
    tables = keeper;
  }

  /** What they need of the disk. */
  public SnapshotSpace space() {
    return space;
  }

  /** After a boot, a group may have to fall back on that file until it is loaded. */
  private boolean usesNextFile(long group) {
    boolean isSaved = group == savedGroup && (isSaving() || hasNewFile || writer.isWriting());
    return isSaved || group == reservedGroup || isDeleting || !unloaded.isEmpty();
  }

  /** What {@link #find} found: the newest snapshot of each group that has one. */
  public List<SnapshotHeader> found() {
    return files.found();
  }

  /** Bytes of all snapshot files. */
  public long fileBytes() {
    long bytes = 0;
    for (GroupState state : groups) {
      bytes += files.bytes(state.group());
    }
    return bytes;
  }

  /** Payload that is still to be loaded into memory. */
  public long unloadedBytes() {
    if (unloaded.isEmpty()) {
      return 0;
    }
    long bytes = 0;
    for (GroupState state : unloaded) {
      SnapshotHeader header = files.newest(state.group());
      if (header != null) {
        bytes += Math.max(0, header.payloadBytes() - SnapshotSave.itemBytes(state));
      }
    }
    return bytes;
  }

  /** The node has a group. */
  public void add(GroupState group) {
    groups.add(group);
  }

  /** The snapshots of a group are those of a dropped replica: they count no more. */
  public void forget(long group) {
    files.forget(group);
    demand.forget(group);
  }

  /**
   * Deletes the files of a group that has no replica here, a little with each call.
   *
   * @return whether none is left, and none is being made
   */
  public boolean discard(long group) {
    if (reservedGroup == group || isBusy()) {
      return false;
    }
    if (files.hasAny(group)) {
      files.deleteOne(group);
      return false;
    }
    tables.discarded(group);
    return true;
  }

  /** The node drops its replica of a group, and nothing of it is saved or loaded. */
  public void remove(long group) {
    forget(group);
    groups.removeIf(each -> each.group() == group);
    stopLoading(group);
    if (save != null && save.group() == group) {
      writer.giveUp();
      save = null;
    }
  }

  private void stopLoading(long group) {
    salvages.remove(group);
    unloaded.removeIf(each -> each.group() == group);
    if (load != null && load.header().group() == group) {
      load = null;
    }
  }

  /** The log is read, and the node serves Raft: from now on {@link #flush} works. */
  public void recovered(long bootCounter) {
    nextSequence = (bootCounter << 40) + 1;
    for (GroupState group : groups) {
      if (files.newest(group.group()) != null && !files.isLost(group.group())) {
        if (group.group() == ClusterMap.GROUP) {
          unloaded.addFirst(group); // it is small, and a server that joined needs it to serve
        } else {
          unloaded.add(group);
        }
      } else if (!files.isLost(group.group())) {
        tables.loaded(group.group());
      }
    }
    hasMore = !unloaded.isEmpty();
  }

  /** Whether the next entry of a group may be applied, as far as its snapshot is concerned. */
  @Override
  public boolean mayChange(long group) {
    return save == null || save.group() != group || save.mayChange();
  }

  /** Does a little of the present job, or begins the next one. */
  public void flush(long nowNanos) {
    if (nowNanos >= retryAtNanos) {
      retryAtNanos = TimerQueue.NONE;
    }
    if (savedOnRequest != NONE && save == null) {
      // Or a client could replace each one before others fetch it.
      demand.keep(nowNanos, savedOnRequest);
      savedOnRequest = NONE;
    }
    hasMore = false;
    hasNewFile = false;
    if (load != null) {
      goOnLoading(load);
    } else if (save != null) {
      goOnSaving(save, nowNanos);
    } else if (!isBusy()) {
      pace.beginSteps();
      if (!unloaded.isEmpty()) {
        beginLoading(); // it needs no room on the disk, and lets the log forget
      } else if (!waitsForRoom() && (!unloaded.isEmpty() || !beginDeleting())) {
        beginSaving(nowNanos);
      }
    }
    requestedGroup = NONE;
  }

  /** Whether the disk had no room for the last job, so that no snapshot is on its way. */
  public boolean waitsForRoom() {
    return retryAtNanos != TimerQueue.NONE;
  }

  /** Whether saving advances, however slowly, and will shorten the log. */
  public boolean willFreeLog(long nowNanos) {
    return nowNanos < hangsAtNanos && !waitsForRoom() && !demand.isLogHeld();
  }

  /** Whether a snapshot is being written, or its file is being made. */
  public boolean isSaving() {
    return save != null || isMakingFile;
  }

  /** Whether the disk still works for a job that is over. */
  private boolean isBusy() {
    return isMakingFile || isDeleting || writer.isWriting() || reader.isReading();
  }

  /** When {@link #flush} has something to do though nothing happens until then. */
  public long nextDeadlineNanos(long nowNanos) {
    return hasMore ? nowNanos : retryAtNanos;
  }

  // Snapshots of other servers.

  /**
   * Reserves a group's next file for a snapshot of another server, until {@link #release} or {@link
   * #arrived}.
   *
   * @return what to stamp it with, or 0 if the file may be in use
   */
  public long reserve(long group) {
    if (isMakingFile || isDeleting || (save != null && save.group() == group)) {
      return 0;
    }
    reservedGroup = group;
    return nextSequence++;
  }

  /** There will be no such snapshot. */
  public void release() {
    reservedGroup = NONE;
  }

  /**
   * A snapshot of another server is in its file, and counts.
   *
   * @param isState whether it takes the place of the group's present state
   */
  public void arrived(SnapshotHeader header, long sequence, boolean isState) {
    files.written(header, sequence);
    release();
    if (!isState) {
      wal.covered(header.group(), header.index());
      return;
    }
    files.regain(header.group());
    salvages.remove(header.group());
    queueLoad(header.group());
  }

  private void queueLoad(long group) {
    GroupState state = find(group);
    if (state != null) {
      unloaded.remove(state); // it may wait for an older one
      unloaded.add(state);
    }
    hasMore = true;
  }

  /** A client fetches bytes of a group's newest snapshot: for a while none takes its place. */
  public void keep(long nowNanos, long group, long bytes) {
    long payloadBytes = Objects.requireNonNull(files.newest(group)).payloadBytes();
    if (demand
        .ofClients(group)
        .fetches(nowNanos, files.newestSequence(group), bytes, payloadBytes)) {
      demand.keep(nowNanos, group);
    }
  }

  /** The same for a peer, which asks for the last piece or for an earlier one. */
  public void keepForPeer(long nowNanos, long group, boolean isLast) {
    demand.keepForPeer(nowNanos, group, isLast);
  }

  // Repairs.

  /**
   * The state of a group is lost. It is neither loaded nor saved nor given to anybody, until a
   * peer's snapshot has {@link #arrived}. The log keeps all that it has of the group.
   *
   * @param firstIndex where that log begins
   */
  public void lose(long group, long firstIndex) {
    if (files.isLost(group)) {
      return;
    }
    stopLoading(group);
    files.lose(group, firstIndex, reservedGroup == group || isSaving());
    tables.lost(group);
    demand.forget(group);
    wal.uncovered(group, firstIndex - 1);
    hasMore = true;
  }

  /** Whether a file of a group may be receiving a snapshot. */
  public boolean isWriting(long group) {
    return group == reservedGroup || (group == savedGroup && isSaving());
  }

  /**
   * Replaces a lost state by the readable part of its latest snapshot.
   *
   * @param appliedIndex the log is replayed after this index
   * @param entryIndex the index of the SALVAGE entry that makes the state consistent
   */
  public void salvage(long group, long appliedIndex, long entryIndex, SalvagePolicy policy) {
    files.salvage(group);
    salvages.put(group, new SnapshotSalvage.Order(appliedIndex, entryIndex, policy));
    queueLoad(group);
  }

  /** A group is saved next, unless its newest snapshot covers this applied entry. */
  public void want(long group, long index) {
    if (!files.isLost(group)) {
      demand.want(group, index);
      hasMore = true;
    }
  }

  /** A group is saved next, even without a new entry. */
  @Override
  public void wantAgain(long group) {
    if (!files.isLost(group)) {
      demand.wantAgain(group);
      // A snapshot that releases tables may take more space. Deletions enlarge it while it waits.
      retryAtNanos = TimerQueue.NONE;
      hasMore = true;
    }
  }

  /** The same, though somebody fetches its newest snapshot: the next one is far smaller. */
  @Override
  public void wantSmaller(long group) {
    if (!files.isLost(group)) {
      demand.outdate(group);
    }
    wantAgain(group);
  }

  @Override
  public boolean isFetching(long group) {
    return group == reservedGroup;
  }

  /** Whether no snapshot of a group can begin, because an entry is applied in part. */
  @Override
  public boolean isChanging(long group) {
    GroupState state = find(group);
    return state != null && state.isChanging();
  }

  private boolean beginDeleting() {
    isDeleting =
        files.isAnySpoiled() && files.deleteSpoiled(this::keepsFiles, () -> isDeleting = false);
    return isDeleting;
  }

  /** A log that may have lost entries cannot show that a damaged snapshot is needed no more. */
  private boolean keepsFiles(long group) {
    GroupState state = find(group);
    return (state != null && state.isInDoubt()) || group == reservedGroup;
  }

  /** The older snapshot takes the place of a damaged one, or the whole log, or a peer's. */
  private void unloadable(GroupState state, long fileOffset) {
    long group = state.group();
    if (!files.hasFallenBack(group)) {
      files.damaged(files.newestFile(group), fileOffset);
    }
    if (reservedGroup == group || !files.fallBack(state)) {
      if (reservedGroup != group && files.useLastResort(group)) {
        tables.tolerateMissingTables(group);
      } else {
        losses.stateLost(group);
      }
      return;
    }
    tables.fallsBack(group);
    SnapshotHeader older = files.newest(group);
    wal.uncovered(group, older == null ? 0 : older.index());
    demand.forget(group);
    if (older == null) {
      loaded(state, 0);
    }
  }

  // Loading.

  private void beginLoading() {
    for (GroupState state : unloaded) {
      SnapshotHeader header = files.newest(state.group());
      if (header != null) {
        long group = state.group();
        SnapshotSalvage.Order order = salvages.get(group);
        if (order == null
            && files.newestBytes(group) < SnapshotWriter.fileBytes(header.payloadBytes())) {
          hasMore = true;
          unloadable(state, files.newestBytes(group));
          return;
        }
        reader.begin(
            files.newestFile(group),
            files.newestSequence(group),
            order == null ? header.payloadBytes() : files.latestPayloadBytes(group),
            files.newestBytes(group));
        SnapshotSalvage salvage =
            order == null
                ? null
                : new SnapshotSalvage(state, header, reader, tables, order, files.keyFilter(group));
        load = new SnapshotLoad(state, header, reader, tables, salvage, knobs);
        return;
      }
    }
  }

  private void goOnLoading(SnapshotLoad job) {
    SnapshotHeader header = job.header();
    if (!header.equals(files.newest(header.group()))) {
      load = null; // a newer one arrived
      hasMore = true;
      return;
    }
    int maxBytes = header.isFetched() ? pace.nextStepBytes(knobs) : Integer.MAX_VALUE;
    switch (job.load(maxBytes)) {
      case LOADING -> hasMore = job.hasMore();
      case LOADED -> {
        traces.add(Trace.SNAPSHOT_LOADED, header.group(), header.index(), header.payloadBytes());
        load = null;
        if (reader.damagedAt() >= 0) { // parity has covered it; a new snapshot replaces the file
          files.damaged(files.newestFile(header.group()), reader.damagedAt());
        }
        SnapshotSalvage.Order order = salvages.remove(header.group());
        loaded(job.state(), order == null ? header.index() : order.appliedIndex());
        job.reportLoss();
      }
      case DAMAGED -> {
        load = null;
        hasMore = true;
        if (job.lacksTable()
            && header.group() != ClusterMap.GROUP
            && !files.hasFallenBack(header.group())) {
          files.keepAsLastResort(header, tables.hasUnnamedTables(header.group()));
        }
        unloadable(job.state(), Math.max(0, reader.damagedAt()));
      }
    }
  }

  private void loaded(GroupState state, long index) {
    unloaded.remove(state);
    files.loaded(state.group());
    tables.loaded(state.group());
    state.loaded(index);
    wal.covered(state.group(), index);
    hasMore = true;
  }

  // Saving.

  /**
   * A client wants a snapshot of a group that has applied entries behind its newest one. The next
   * flush begins with it if there is no other job, and if nobody fetches the newest one. Otherwise
   * the request is forgotten, and the client asks again.
   *
   * @return false if the client should not wait for this node: it loads, or has no room
   */
  public boolean request(long nowNanos, long group) {
    demand.ofClients(group).isTooOld(nowNanos, files.newestSequence(group));
    requestedGroup = group;
    return unloaded.isEmpty() && !waitsForRoom() && !files.isLost(group);
  }

  private @Nullable GroupState requested(long nowNanos) {
    if (requestedGroup == NONE
        || requestedGroup == reservedGroup
        || files.isLost(requestedGroup)
        || demand.isKept(nowNanos, requestedGroup)) {
      return null;
    }
    GroupState state = find(requestedGroup);
    SnapshotHeader newest = files.newest(requestedGroup); // it may have come since the request
    boolean isCovered = state != null && newest != null && newest.index() >= state.appliedIndex();
    return isCovered ? null : state;
  }

  private @Nullable GroupState shrunk(long nowNanos) {
    return space.shrunk(group -> group != reservedGroup && !demand.isKept(nowNanos, group));
  }

  /**
   * Whether the newest snapshot of a group covers more than a peer has, which may lack room. If it
   * does not, or if the data has shrunk since, this {@linkplain #request requests} a new one.
   */
  public boolean coversMoreThan(long group, long peerIndex) {
    SnapshotHeader newest = files.newest(group);
    long newestIndex = newest == null ? 0 : newest.index();
    GroupState state = find(group);
    if (state != null && state.appliedIndex() > peerIndex) {
      long shrunkBytes = newest == null ? 0 : newest.itemBytes() - newest.itemBytes() / 8;
      if (newestIndex <= peerIndex || SnapshotSave.itemBytes(state) < shrunkBytes) {
        requestedGroup = group;
      }
    }
    return newestIndex > peerIndex && !files.isDamaged(group);
  }

  /** The bytes of the items that a new snapshot of a group would contain. */
  public long itemBytes(long group) {
    GroupState state = find(group);
    return state == null ? 0 : SnapshotSave.itemBytes(state);
  }

  /**
   * The index that a snapshot should cover to spare a new replica a long log; 0 if the log is
   * short. All groups share the WAL, so reading one group's entries means reading those of all
   * groups.
   */
  public long indexForLearner(long group) {
    SnapshotHeader newest = files.newest(group);
    GroupState state = find(group);
    return state != null && Config.isPartition(group) && !files.isRoomScarce()
        ? demand.indexForLearner(state, newest == null ? 0 : newest.index())
        : 0;
  }

  private @Nullable GroupState find(long group) {
    for (int i = 0; i < groups.size(); i++) {
      if (groups.get(i).group() == group) {
        return groups.get(i);
      }
    }
    return null;
  }

  private void beginSaving(long nowNanos) {
    GroupState due = files.isRoomScarce() ? shrunk(nowNanos) : null;
    due = due != null ? due : demand.next(nowNanos, groups, files, reservedGroup);
    GroupState state = due != null ? due : requested(nowNanos);
    if (state == null || state.isChanging() || unloaded.contains(state)) {
      return;
    }
    hangsAtNanos = nowNanos + HANG_NANOS;
    long group = state.group();
    savedGroup = group;
    long payloadBytes = SnapshotSave.itemBytes(state) + state.sessions().mostSavedBytes();
    if (!files.fits(group, payloadBytes)) {
      isMakingFile = true;
      files.make(
          group,
          payloadBytes,
          isMade -> {
            isMakingFile = false;
            hasNewFile = isMade;
            retryAtNanos = isMade ? TimerQueue.NONE : nowNanos + RETRY_NANOS;
          });
      return;
    }
    savedOnRequest = due == null ? group : NONE;
    demand.begins(group);
    long sequence = nextSequence++;
    FileId file = files.next(group);
    writer.beginSnapshot(file, sequence);

    SnapshotWriter.Ended whenDurable = header -> saved(header, sequence);
    save = new SnapshotSave(state, writer, longestItemBytes, whenDurable, knobs);
    goOnSaving(save, nowNanos);
  }

  private void goOnSaving(SnapshotSave job, long nowNanos) {
    boolean isPaced = savedOnRequest != NONE && !wal.isFull();
    int maxBytes = isPaced ? pace.nextStepBytes(knobs) : Integer.MAX_VALUE;
    job.walk(wal.isFull() && !wal.isWriting(), maxBytes);
    boolean mayWrite = pace.allows(job.leftBytes()) || !job.mayChange();
    if (writer.canWrite() && mayWrite) {
      pace.used(writer.write());
      hangsAtNanos = nowNanos + HANG_NANOS;
    }
    hasMore = job.hasMore();
  }

  private void saved(SnapshotHeader header, long sequence) {
    files.written(header, sequence);
    tables.saved(header.group());
    traces.add(Trace.SNAPSHOT_WRITTEN, header.group(), header.index(), header.payloadBytes());
    wal.covered(header.group(), header.index());
    wasOverdrawn |= save != null && save.isOverdrawn();
    save = null;
  }

  /** Checks the jobs, and the margins of all saves so far. */
  public void audit() {
    Check.that(!wasOverdrawn, "each change of an item waits for space in a running snapshot");
    Check.that(save == null || load == null, "a load and a save do not share their buffers");
    Check.that(groups.containsAll(unloaded), "a dropped replica is not loaded");
  }
}
