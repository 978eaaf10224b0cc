package io.apexkv.kernel.service;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.MapRules;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.Proposal;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.EntryCodec;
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

  /** What the service needs of the node around it. */
  public interface Owner {

    /** Makes group 0 or the local group on this node, unless it exists. */
    void beginGroup(long group);

    /** How the servers seem, while this node leads group 0. */
    Liveness.Seen seen();

    /** What this node's gossip says of the servers. */
    List<Opinion> opinions();

    /** The highest {@link ClusterMap#level} to which this node lets the cluster rise. */
    int programLevel();

    /** 64 bits that no other process draws, and this one only now. */
    long randomBits();
  }

  private static final byte[] KEY = {'m', 'a', 'p'};

  private final ServiceContext context;
  private final Outbox outbox;
  private final Owner owner;
  private final ByteBuffer key = ByteBuffer.wrap(KEY);
  private final ValueRef value = new ValueRef();

  /** Group 0, once it has begun. */
  private @Nullable GroupService group;

  private ClusterMap map;
  private long version;

  /** The applied index at which the map was last read. */
  private long seenIndex;

  private long committedAtBoot;

  /** The version of a map that this node has also after a crash, without any other server. */
  private long keptVersion;

  /** The last map is of a later program. A successor of an earlier one would use ids again. */
  private boolean isUnreadable;

  /** Why this node can't begin with what was restored; empty if it can. */
  private String restoreProblem = "";

  /** The last map that this node wrote as a leader, with the index and term of its entry. */
  private ClusterMap written = ClusterMap.UNKNOWN;

  private long writtenIndex;
  private long writtenTerm;

  MapService(ServiceContext context, Outbox outbox, Owner owner) {
    this.context = context;
    this.outbox = outbox;
    this.owner = owner;
    Config config = context.config;
    map =
        config.joined()
            ? ClusterMap.UNKNOWN
            : ClusterMap.ofFounders(config.members(), config.groups());
  }

  /** The newest map that this node has applied. */
  public ClusterMap map() {
    return map;
  }

  /** The index of the entry that wrote it; 0 if no entry did. */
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

  /** Whether that map is new enough to know this server. */
  boolean knowsThisServer() {
    return map.highestServer() >= context.config.node();
  }

  /** The servers, each with its {@link #address}. */
  public List<Member> members() {
    if (version == 0 || !knowsThisServer()) {
      return context.config.members();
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
  String address(int node) {
    ServerRow server = map.server(node);
    if (server != null && server.hasMoved()) {
      return server.address();
    }
    for (Member member : context.config.members()) {
      if (member.node() == node) {
        return member.address();
      }
    }
    return server == null ? "" : server.address();
  }

  boolean isConnected(int server) {
    return outbox.isUp(server);
  }

  void began(GroupService ofMap) {
    group = ofMap;
  }

  void beginGroup(long number) {
    owner.beginGroup(number);
  }

  /** The log is read. */
  void recovered() {
    committedAtBoot = group == null ? 0 : group.raft().view().commitIndex();
  }

  /** Whether {@link #map} is older than the one that this node had before its restart. */
  boolean isReplaying() {
    return seenIndex < committedAtBoot;
  }

  /** Whether this node's log has entries that may be a newer map. */
  boolean isBehind() {
    return group != null && group.raft().view().lastIndex() > seenIndex;
  }

  /** Reads the map again, if entries were applied or a snapshot was loaded. */
  public void refresh() {
    GroupService source = group;
    if (source == null || source.applied() == seenIndex || source.raft().view().isLoading()) {
      return;
    }
    seenIndex = source.applied();
    Engine engine = source.engine();
    if (engine.get(engine.hash(key, 0, KEY.length), key, 0, KEY.length, value)
        && value.changed() > version) {
      ClusterMap read = MapCodec.decodeMap(value.buffer(), value.offset(), value.length());
      isUnreadable = read == null || read.partitions().size() != context.config.groups();
      if (read != null && !isUnreadable) {
        map = read;
        version = value.changed();
        context.traces.add(Trace.MAP_CHANGED, ClusterMap.GROUP, version, map.servers().size());
      }
    } else if (version == 0 && !isUnreadable && !context.config.joined()) {
      beginWith(RestoredKeyspaces.in(engine));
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

  /** Answers GET_MAP. */
  void answer(Request request) {
    if (context.state == NodeState.RECOVERING) {
      context.answers.error(request, context.recovering());
      return;
    }
    int leader = group == null ? 0 : group.raft().leaderNode();
    ByteBuffer report =
        MapCodec.encode(
            new MapReport(
                version, leader, outbox.connected(), map, owner.opinions(), owner.programLevel()));
    context.answers.whole(request, ClientAnswer.MAP, report);
  }

  // On the leader of group 0.

  /** Whether this node may write a map now that follows from {@link #map}. */
  public boolean isIdleLeader() {
    return group != null && leads(group) && !isWriting(group);
  }

  private boolean leads(GroupService leader) {
    return !isUnreadable && leader.raft().leadsUpToDate() && !leader.raft().view().isStalled();
  }

  private boolean isWriting(GroupService leader) {
    return writtenTerm == leader.raft().view().term() && writtenIndex > seenIndex;
  }

  /** Grants or refuses a client's change. The answer OK comes when the new map is committed. */
  void change(Request request, GroupService leader, MapChange change) {
    refresh();
    boolean needsOpinions =
        change instanceof MapChange.Leave
            || change instanceof MapChange.Replace
            || change instanceof MapChange.GiveUp
            || (change instanceof MapChange.CreateKeyspace
                && !map.keyspaces().droppedNames().isEmpty());
    if (leader.raft().view().isStalled()) {
      context.answers.error(
          request,
          "BUSY: the leader of group 0 has no memory for the map; restart it with more --memory");
      return;
    }
    if (!leads(leader)
        || (needsOpinions && !leader.raft().reconfiguration().hasHeardAll(context.nowNanos))) {
      context.answers.error(request, "BUSY: the leader of group 0 was elected a moment ago");
      return;
    }
    ClusterMap last = isWriting(leader) ? written : map;
    MapRules.Verdict verdict = MapRules.apply(last, change, owner.seen());
    boolean refounds = change instanceof MapChange.GiveUp && !verdict.map().equals(last);
    ClusterMap next = refounds ? renewed(verdict.map()) : verdict.map();
    Proposal proposal = proposal(next);
    if (!verdict.refusal().isEmpty()) {
      context.answers.error(request, "REFUSED: " + verdict.refusal());
    } else if (proposal == null) {
      context.answers.error(request, "TOO_LARGE: the map would be longer than a value may be");
    } else {
      long lastIndex = leader.raft().view().lastIndex();
      leader.write(request, proposal, Room.NONE);
      if (leader.raft().view().lastIndex() > lastIndex) {
        wrote(leader, next);
      }
    }
  }

  /** A map with a new incarnation, if its level has them. */
  public ClusterMap renewed(ClusterMap next) {
    return next.level() < ClusterLevel.TWO
        ? next
        : next.with(next.identity().renewed(owner.randomBits(), next.highestServer()));
  }

  /** Writes a map for the cluster's own reasons, if there is room; {@link #isIdleLeader} holds. */
  public void write(ClusterMap next) {
    GroupService leader = group;
    Proposal proposal = proposal(next);
    if (leader != null
        && proposal != null
        && leader.raft().reconfiguration().hasDiskRoom(context.nowNanos)
        && leader.raft().propose(context.nowNanos, context.wallMillis, proposal) > 0) {
      wrote(leader, next);
    }
  }

  private void wrote(GroupService leader, ClusterMap next) {
    written = next;
    writtenIndex = leader.raft().view().lastIndex();
    writtenTerm = leader.raft().view().term();
  }

  /** A PUT of a map; null if it is too long. It takes its memory from the reserve. */
  private @Nullable Proposal proposal(ClusterMap next) {
    ByteBuffer bytes = MapCodec.encode(next);
    if (bytes.capacity() > context.config.limits().maxValueBytes()) {
      return null;
    }
    ByteBuffer head = ByteBuffer.allocate(LogEntry.OPERATION_PARTS + 4 + KEY.length + 4);
    LogEntry.putSessionless(head, 0, ClientCommand.PUT);
    head.position(LogEntry.OPERATION_PARTS).putInt(KEY.length).put(KEY).putInt(bytes.capacity());
    return new Proposal().set(EntryCodec.COMMAND, head, bytes, 0, bytes.capacity());
  }
}
