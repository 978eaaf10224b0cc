package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapInvariants;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.MapRules;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.FeatureGate;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The cluster's map on this node. It is the value of a key of group 0, so the log, the snapshots
 * and the transfers of that group are those of any other.
 *
 * <p>The leader computes each map from the last one in its own log, and writes it whole. So a
 * replica needs no rules to apply it, and servers of different versions agree.
 */
public final class MapService {

  private static final int PURPOSE_INCARNATION = 0x1CA2;
  private static final byte[] KEY = {'m', 'a', 'p'};

  private final Config config;
  private final KernelClock clock;
  private final Lifecycle life;
  private final TraceQueue traces;
  private final GroupServices groups;
  private final Outbox outbox;
  private final ByteBuffer key = ByteBuffer.wrap(KEY);
  private final ValueRef value = new ValueRef();

  private ClusterMap map;
  private long version;

  /** The applied index at which the map was last read. */
  private long seenIndex;

  private long committedAtBoot;

  /**
   * Whether group 0 was in doubt when last checked. Then only its leader knows what is committed.
   */
  private boolean wasInDoubt;

  /** The version of a map that this node has also after a crash, without any other server. */
  private long keptVersion;

  private int dueLevel;
  private int offeredLevel;

  /** Until then, a newer map may wait among the input that came during a stall. */
  private long catchUpEndNanos = Long.MIN_VALUE;

  /** Whether the last map has a newer format. Building on an earlier map would reuse ids. */
  private boolean isUnreadable;

  /** Why this node can't begin with what was restored; empty if it can. */
  private String restoreProblem = "";

  /** The last map that this node wrote as a leader, with the index and term of its entry. */
  private ClusterMap written = ClusterMap.UNKNOWN;

  /** The map from which that one was computed, for {@link #audit}. */
  private ClusterMap writtenFrom = ClusterMap.UNKNOWN;

  private boolean foundsWithTransactions;
  private long writtenIndex;
  private long writtenTerm;

  public MapService(
      Config config,
      KernelClock clock,
      Lifecycle life,
      TraceQueue traces,
      Outbox outbox,
      GroupServices groups) {
    this.config = config;
    this.clock = clock;
    this.life = life;
    this.traces = traces;
    this.outbox = outbox;
    this.groups = groups;
    map =
        config.joined()
            ? ClusterMap.UNKNOWN
            : ClusterMap.ofFounders(config.members(), config.groups());
  }

  /** The newest map that this node has applied. */
  public ClusterMap map() {
    return map;
  }

  /** The index of the entry that wrote the map; 0 if no entry did. */
  public long version() {
    return version;
  }

  long keptVersion() {
    return keptVersion;
  }

  /** The superblock on disk says that the map of this version is committed. */
  public void kept(long keptNow) {
    keptVersion = keptNow;
  }

  /** Takes the level that the cluster is about to have, and the highest that this node allows. */
  public void expectLevel(int due, int offered) {
    dueLevel = due;
    offeredLevel = offered;
  }

  /** See {@link io.apexkv.kernel.Inputs#missed}. */
  public void missed(long missedNanos) {
    long waitNanos = Math.min(missedNanos, config.timing().electionTimeoutNanos());
    catchUpEndNanos = Math.max(catchUpEndNanos, clock.nowNanos() + waitNanos);
  }

  /** Whether the cluster's level is known to have a feature. */
  public boolean allows(FeatureGate gate) {
    return map.allows(gate);
  }

  /**
   * The error for a request that needs a feature; null if the cluster has it. After the gate's own
   * refusal, callers settle for weaker guarantees. So a node that may have missed the first map or
   * a rise lets them retry instead. No rise happens without this node's offer.
   */
  public @Nullable String refusal(FeatureGate gate) {
    if (allows(gate)) {
      return null;
    }
    boolean mayHaveRisen = gate.isOpenAt(dueLevel) || (gate.isOpenAt(offeredLevel) && mayLag());
    return map.incarnation() == 0 || isLoading() || mayHaveRisen
        ? ErrorCause.MAP_LOADING.message()
        : gate.refusal();
  }

  private boolean mayLag() {
    GroupService group = group();
    return group == null
        || group.raft().leaderNode() == 0
        || !group.raft().hasCaughtUp()
        || isBehind()
        || clock.nowNanos() < catchUpEndNanos;
  }

  /** Whether the map is new enough to include this server. */
  public boolean knowsThisServer() {
    return map.highestServer() >= config.node();
  }

  /** The servers, each with its {@link #address}. */
  public List<Member> members() {
    if (version == 0 || !knowsThisServer()) {
      return config.members();
    }
    List<Member> members = new ArrayList<>();
    for (ServerRow server : map.servers()) {
      members.add(new Member(server.id(), address(server.id())));
    }
    return members;
  }

  /**
   * The address that a server has moved to, else the one that this node was given, else the map's.
   * Empty if it is not known.
   */
  public String address(int node) {
    ServerRow server = map.server(node);
    if (server != null && server.hasMoved()) {
      return server.address();
    }
    for (Member member : config.members()) {
      if (member.node() == node && member.hasAddress()) {
        return member.address();
      }
    }
    return server == null ? "" : server.address();
  }

  /**
   * Whether clients must not learn a server's address. A node that has moved may be a copy, and a
   * peer that has never connected may then belong to the original cluster.
   */
  public boolean withholds(int server) {
    ServerRow own = map.server(config.node());
    return own != null && own.hasMoved() && server != own.id() && !outbox.wasEverUp(server);
  }

  public boolean isConnected(int server) {
    return outbox.isUp(server);
  }

  /** The log is read. */
  public void recovered() {
    GroupService group = group();
    committedAtBoot = group == null ? 0 : group.raft().view().commitIndex();
    wasInDoubt = group != null && group.raft().view().isInDoubt();
  }

  /** Whether {@link #map} may be older than the one that this node had before its restart. */
  public boolean isReplaying() {
    return seenIndex < committedAtBoot || wasInDoubt;
  }

  /** Whether {@link #map} reflects the entries of group 0 up to an index. */
  public boolean hasApplied(long index) {
    return seenIndex >= index;
  }

  /** Whether this node's log has entries that may be a newer map. */
  public boolean isBehind() {
    GroupService group = group();
    return group != null && group.raft().view().lastIndex() > seenIndex;
  }

  /** Whether this node has a reason to expect a newer map. */
  public boolean mayBeOutdated() {
    boolean awaitsFirst = foundsWithTransactions && map.incarnation() == 0;
    return isLoading() || isBehind() || awaitsFirst;
  }

  private boolean isLoading() {
    return !life.isRecovered() || !knowsThisServer() || isReplaying();
  }

  /** See {@link io.apexkv.kernel.AdminOrder#FOUND_WITH_TRANSACTIONS}. */
  public void foundWithTransactions() {
    foundsWithTransactions = true;
  }

  /** Reads the map again, if entries were applied or a snapshot was loaded. */
  public void refresh() {
    if (wasInDoubt) {
      recovered();
    }
    GroupService source = group();
    if (source == null || source.applied() == seenIndex || source.raft().view().isLoading()) {
      return;
    }
    seenIndex = source.applied();
    Engine engine = source.state().engine();
    if (engine.get(engine.hash(key, 0, KEY.length), key, 0, KEY.length, value)
        && value.changed() > version) {
      ClusterMap read = MapCodec.decodeMap(value.buffer(), value.offset(), value.length());
      isUnreadable = read == null || read.partitions().size() != config.groups();
      if (read != null && !isUnreadable) {
        map = read;
        version = value.changed();
        traces.add(Trace.MAP_CHANGED, ClusterMap.GROUP, version, map.servers().size());
      }
    } else if (version == 0 && !isUnreadable && !config.joined()) {
      beginWith(RestoredKeyspaces.in(engine));
      beginWith(RestoredPolicy.in(engine));
    }
  }

  private void beginWith(@Nullable RestoredPolicy restored) {
    if (restored != null && restoreProblem.isEmpty()) {
      map = restored.applyTo(map);
      version = restored.version();
    }
  }

  private void beginWith(@Nullable RestoredKeyspaces restored) {
    if (restored != null) {
      restoreProblem = restored.problem(map.servers().size());
      if (restoreProblem.isEmpty()) {
        map = restored.placeIn(map);
        version = restored.version();
      }
    }
  }

  /** Why this node must halt: it was restored for more founders. Empty if it was not. */
  public String restoreProblem() {
    return restoreProblem;
  }

  /** The answer to GET_MAP. */
  public MapReport report(List<Opinion> opinions, int programLevel) {
    GroupService group = group();
    int leader = group == null ? 0 : group.raft().leaderNode();
    return new MapReport(version, leader, outbox.connectedDirectly(), map, opinions, programLevel);
  }

  /** Group 0, once it has begun. */
  private @Nullable GroupService group() {
    return groups.find(ClusterMap.GROUP);
  }

  // On the leader of group 0.

  /** Whether this node may write a map now that follows from {@link #map}. */
  public boolean isIdleLeader() {
    GroupService group = group();
    return group != null && leads(group) && !isWriting(group);
  }

  private boolean leads(GroupService leader) {
    return !isUnreadable && leader.raft().leadsUpToDate();
  }

  private boolean isWriting(GroupService leader) {
    return writtenTerm == leader.raft().view().term() && writtenIndex > seenIndex;
  }

  /**
   * Validates a client's change. If accepted, OK is sent when the new map is committed.
   *
   * @return the error for the client; null if the request is taken care of
   */
  public @Nullable String change(
      Request request, GroupService leader, MapChange change, Liveness.Seen seen) {
    refresh();
    boolean needsOpinions =
        change instanceof MapChange.Leave
            || change instanceof MapChange.Replace
            || change instanceof MapChange.GiveUp
            || (change instanceof MapChange.CreateKeyspace
                && !map.keyspaces().droppedNames().isEmpty());
    if (!leads(leader)
        || (needsOpinions && !leader.raft().reconfiguration().hasHeardAll(clock.nowNanos()))) {
      return "BUSY: the leader of group 0 was elected a moment ago";
    }
    ClusterMap last = isWriting(leader) ? written : map;
    MapRules.Verdict verdict = MapRules.apply(last, change, seen);
    boolean refounds = change instanceof MapChange.GiveUp && !verdict.map().equals(last);
    ClusterMap next = refounds ? renewed(verdict.map()) : verdict.map();
    Proposal proposal = proposal(next);
    if (!verdict.refusal().isEmpty()) {
      return "REFUSED: " + verdict.refusal();
    }
    if (proposal == null) {
      return "TOO_LARGE: the map would be longer than a value may be";
    }
    if (leader.writes().add(request, proposal, new MemoryDemand())) {
      wrote(leader, next);
    }
    return null;
  }

  /** The first map with an identity. */
  public ClusterMap founded(ClusterMap next) {
    return renewed(
        foundsWithTransactions ? next.with(next.policy().withCrossPartitionTransactions()) : next);
  }

  /** A map with a new incarnation. */
  public ClusterMap renewed(ClusterMap next) {
    long bits =
        Streams.draw(life.bootId(), PURPOSE_INCARNATION, clock.wallMillis(), clock.nowNanos(), 0);
    return next.with(next.identity().renewed(bits, next.highestServer()));
  }

  /** Writes an internal map change, if space allows. Requires {@link #isIdleLeader}. */
  public void write(ClusterMap next) {
    GroupService leader = group();
    Proposal proposal = proposal(next);
    if (leader != null && proposal != null && leader.gate().appendMap(proposal)) {
      wrote(leader, next);
    }
  }

  private void wrote(GroupService leader, ClusterMap next) {
    writtenFrom = isWriting(leader) ? written : map;
    written = next;
    writtenIndex = leader.raft().view().lastIndex();
    writtenTerm = leader.raft().view().term();
  }

  /** A PUT of a map; null if it is too long. Full memory does not refuse it. */
  private @Nullable Proposal proposal(ClusterMap next) {
    ByteBuffer bytes = MapCodec.encode(next);
    if (bytes.capacity() > config.limits().maxValueBytes()) {
      return null;
    }
    ByteBuffer head = ByteBuffer.allocate(LogEntry.OPERATION_PARTS + 4 + KEY.length + 4);
    LogEntry.putSessionless(head, 0, ClientCommand.PUT);
    head.position(LogEntry.OPERATION_PARTS).putInt(KEY.length).put(KEY).putInt(bytes.capacity());
    return new Proposal().set(EntryCodec.COMMAND, head, bytes, 0, bytes.capacity());
  }

  /** Checks the current map, and the last step that this node has taken as a leader. */
  public void audit() {
    MapInvariants.check(map);
    if (writtenIndex > 0) {
      MapInvariants.checkStep(writtenFrom, written);
    }
  }
}
