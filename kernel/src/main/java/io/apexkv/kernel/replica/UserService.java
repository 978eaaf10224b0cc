package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.Operation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The table of users on this node. It is the value of a second key of group 0, beside the map.
 * Applying an entry never reads it: groups have no common order, so replicas would differ.
 */
public final class UserService {

  private static final byte[] KEY = "users".getBytes(StandardCharsets.US_ASCII);

  private final GroupServices groups;
  private final MapService maps;
  private final KernelClock clock;
  private final UserFence fence;

  /** Without a leader of group 0, a restarted node serves with its own table after this time. */
  private final long catchUpTimeoutNanos;

  private final ByteBuffer key = ByteBuffer.wrap(KEY);
  private final ValueRef value = new ValueRef();

  private UserTable table = UserTable.OPEN;
  private long version;

  /** Whether {@link #table} restricts anonymous clients. */
  private boolean isRestricted;

  /** The applied index at which the table was last read. */
  private long seenIndex;

  private boolean knowsSuperblock;

  /** Whether this node had a table before its restart, and may not have read the last one again. */
  private boolean isAwaited;

  private boolean isRecovered;

  /** Whether this node has restarted, and has not caught up with group 0 since. */
  private boolean isBehind;

  private long catchUpDeadlineNanos;

  /** The last index of group 0 that the superblock's access flags covered at boot. */
  private long savedIndex;

  /** Whether anonymous clients were restricted at that index. */
  private boolean wasRestricted;

  /**
   * Whether all clients could certainly do everything, so that the loss of the table exposes
   * nothing.
   */
  private boolean wasOpen;

  /** Whether the last table has a newer format than this program can read. */
  private boolean isUnreadable;

  public UserService(GroupServices groups, MapService maps, KernelClock clock, Timing timing) {
    this.groups = groups;
    this.maps = maps;
    this.clock = clock;
    catchUpTimeoutNanos = timing.patienceNanos();
    fence = new UserFence(clock, timing);
  }

  /** The item of group 0 with which a restored cluster begins. It fills the buffer. */
  public static ByteBuffer item(UserTable restored, long index) {
    return RestoredKeyspaces.item(ByteBuffer.wrap(KEY), UserCodec.encode(restored), index);
  }

  /** The newest table that this node has applied; null while it must serve nobody. */
  public @Nullable UserTable table() {
    return isAwaited || isUnreadable || fence.isFenced() ? null : table;
  }

  /**
   * Whether {@link #table} is as new as any that this node had, or that was there when it joined.
   * Until then the node does not serve, and requests only wait.
   */
  public boolean isSure() {
    return table() != null && knowsSuperblock && maps.knowsThisServer();
  }

  /** The index of the entry that wrote the newest table; 0 if no entry did. */
  public long version() {
    return version;
  }

  public UserFence fence() {
    return fence;
  }

  /** Whether a new session's id should encode its owner. */
  public boolean namesOwners(Principal who) {
    return version > 0 || who.addressId() != 0;
  }

  /** The answer to GET_USERS. A change or backup of a lost table must not admit everybody. */
  public UserReport report() {
    UserTable reported = isAwaited && isLost() ? table.withDefaultOff() : table;
    return new UserReport(version, !isAwaited && maps.keptVersion() >= version, reported);
  }

  /** The superblock is read. */
  public void booted(boolean hadUsers) {
    knowsSuperblock = true;
    isAwaited = hadUsers;
  }

  /** The log is read. The arguments are from the superblock. */
  public void recovered(long coveredIndex, boolean isAccessRestricted, boolean isAccessOpen) {
    isRecovered = true;
    isBehind = isAwaited || coveredIndex > 0;
    savedIndex = coveredIndex;
    wasRestricted = isAccessRestricted;
    wasOpen = isAccessOpen && !isAccessRestricted; // a crash can leave both flags set
    fence.restarted(isAwaited && !wasOpen ? coveredIndex : 0);
    catchUpDeadlineNanos = clock.nowNanos() + catchUpTimeoutNanos;
  }

  /** Whether the superblock must say that anonymous clients are restricted. */
  public boolean isAccessRestricted() {
    boolean isReplayed = isAwaited && version <= savedIndex;
    return isReplayed ? wasRestricted : isRestricted;
  }

  /** The index of group 0 at which {@link #isAccessRestricted} holds. */
  public long accessIndex() {
    return isAwaited ? Math.max(version, savedIndex) : version;
  }

  /** Whether the superblock may say that the table's loss would give nobody a permission. */
  public boolean isAccessOpen() {
    boolean isReplayed = version == 0 || (isAwaited && version <= savedIndex);
    return isReplayed ? wasOpen : !isRestricted && !table.hasLogins() && !isUnreadable;
  }

  /** Whether the table is gone, or is from before anonymous clients were restricted. */
  private boolean isLost() {
    return version == 0 ? !wasOpen : wasRestricted && version <= savedIndex && !isRestricted;
  }

  /** Whether this node waits for group 0, because it has or may have missed a change. */
  public boolean isCatchingUp() {
    return fence.isFenced() || (isBehind && clock.nowNanos() < catchUpDeadlineNanos);
  }

  /** Reads the table again, if entries were applied or a snapshot was loaded. */
  public void refresh() {
    if (isAwaited && wasOpen && clock.nowNanos() >= catchUpDeadlineNanos) {
      isAwaited = false; // even if group 0 is corrupt
    }
    GroupService source = groups.find(ClusterMap.GROUP);
    boolean isLoaded = source != null && !source.raft().view().isLoading();
    if (source != null && isLoaded && source.applied() != seenIndex) {
      seenIndex = source.applied();
      long before = version;
      read(source.state().engine());
      if (version != before) {
        source.raft().announceApplied();
      }
    }
    boolean isReplayed = isRecovered && isLoaded && !maps.isReplaying();
    if (isReplayed || clock.nowNanos() >= catchUpDeadlineNanos) {
      fence.applied(seenIndex, version);
    }
    if (source != null && isReplayed) {
      follow(source.raft());
    }
  }

  private void follow(Group groupZero) {
    isBehind = isBehind && !groupZero.hasCaughtUp();
    fence.setLeader(groupZero.leaderNode());
    if (groupZero.leadsUpToDate()) {
      fence.leads(groupZero.view().term());
    }
    isAwaited = isAwaited && (isLost() || isCatchingUp());
  }

  private void read(Engine engine) {
    if (engine.get(engine.hash(key, 0, KEY.length), key, 0, KEY.length, value)
        && value.changed() > version) {
      UserTable read = UserCodec.decode(value.buffer(), value.offset(), value.length());
      isUnreadable = read == null;
      table = read == null ? table : read;
      isRestricted = table.restrictsAnonymous();
      version = value.changed();
    }
  }

  /** A CAS that replaces the present table by the one in a range. */
  public Proposal proposal(ByteBuffer frame, int offset, int length) {
    int expectedBytes = version == 0 ? 1 : 1 + Long.BYTES;
    ByteBuffer head =
        ByteBuffer.allocate(LogEntry.OPERATION_PARTS + 4 + KEY.length + expectedBytes + 4);
    LogEntry.putSessionless(head, 0, ClientCommand.CAS);
    head.position(LogEntry.OPERATION_PARTS).putInt(KEY.length).put(KEY);
    if (version == 0) {
      head.put((byte) 0);
    } else {
      head.put((byte) Operation.EXPECTS_VERSION).putLong(version);
    }
    return new Proposal().set(EntryCodec.COMMAND, head.putInt(length), frame, offset, length);
  }
}
