package io.apexkv.kernel.map;

import static io.apexkv.kernel.map.FieldReader.require;

import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.swim.Opinion;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of a map, of a change and of a report: see {@code docs/reference/map-format.md}.
 *
 * <p>Each {@code encode} returns a heap buffer that holds exactly the bytes. Each {@code decode}
 * returns null for bytes that are malformed, and never throws. It skips fields at the end of a row
 * that it does not know. Whether a change makes sense is for {@link MapRules} to say.
 */
public final class MapCodec {

  private static final int FORMAT = 1;

  private static final int JOIN = 1;
  private static final int LEAVE = 2;
  private static final int REPLACE = 3;
  private static final int RELABEL = 4;
  private static final int SET_POLICY = 5;
  private static final int STAY = 6;
  private static final int GIVE_UP = 7;
  private static final int CREATE_KEYSPACE = 8;
  private static final int DROP_KEYSPACE = 9;
  private static final int MOVE = 10;
  private static final int ENABLE_TRANSACTIONS = 11;

  /** By their codes, which MapCodecTest holds fixed. */
  private static final ServerRow.State[] STATES = ServerRow.State.values();

  private static final Assignment.Reason[] REASONS = Assignment.Reason.values();

  private static final Opinion.State[] OPINIONS = Opinion.State.values();

  private MapCodec() {}

  public static ByteBuffer encode(ClusterMap map) {
    return fieldsOf(map).toBuffer();
  }

  public static ByteBuffer encode(MapChange change) {
    FieldWriter out = new FieldWriter();
    FieldWriter fields =
        switch (change) {
          case MapChange.Join join ->
              out.number(JOIN)
                  .text(join.address())
                  .text(join.zone())
                  .number(join.virtualNodes())
                  .number(join.token());
          case MapChange.Leave leave -> out.number(LEAVE).number(leave.server());
          case MapChange.GiveUp giveUp -> put(giveUp, out.number(GIVE_UP));
          case MapChange.Stay stay -> out.number(STAY).number(stay.server());
          case MapChange.Replace replace -> out.number(REPLACE).number(replace.server());
          case MapChange.Relabel relabel ->
              out.number(RELABEL)
                  .number(relabel.server())
                  .text(relabel.zone())
                  .number(relabel.virtualNodes());
          case MapChange.Move move -> out.number(MOVE).number(move.server()).text(move.address());
          case MapChange.SetPolicy set -> out.number(SET_POLICY).row(fieldsOf(set.policy()));
          case MapChange.EnableCrossPartitionTransactions _ -> out.number(ENABLE_TRANSACTIONS);
          case MapChange.CreateKeyspace create ->
              out.number(CREATE_KEYSPACE).row(KeyspaceCodec.fieldsOf(create.settings()));
          case MapChange.DropKeyspace drop -> out.number(DROP_KEYSPACE).number(drop.id());
        };
    return fields.toBuffer();
  }

  public static ByteBuffer encode(MapReport report) {
    FieldWriter opinions = new FieldWriter();
    for (Opinion opinion : report.opinions()) {
      opinions.row(fieldsOf(opinion));
    }
    return new FieldWriter()
        .number(report.version())
        .number(report.mapLeader())
        .row(ids(report.connected()))
        .row(fieldsOf(report.map()))
        .row(opinions)
        .lastNumber(report.programLevel())
        .toBuffer();
  }

  public static @Nullable ClusterMap decodeMap(ByteBuffer buffer, int offset, int length) {
    try {
      return map(new FieldReader(buffer, offset, length));
    } catch (FieldReader.Malformed e) {
      return null;
    }
  }

  public static @Nullable MapChange decodeChange(ByteBuffer buffer, int offset, int length) {
    try {
      FieldReader in = new FieldReader(buffer, offset, length);
      MapChange change = change(in);
      require(!in.hasMore()); // to skip a field would grant something else than was asked for
      return change;
    } catch (FieldReader.Malformed e) {
      return null;
    }
  }

  public static @Nullable MapReport decodeReport(ByteBuffer buffer, int offset, int length) {
    try {
      FieldReader in = new FieldReader(buffer, offset, length);
      long version = in.longUpTo(Long.MAX_VALUE);
      int mapLeader = in.intUpTo(Member.MAX_NODE);
      List<Integer> connected = ids(in.row());
      ClusterMap map = map(in.row());
      List<Opinion> opinions = new ArrayList<>();
      for (FieldReader table = in.row(); table.hasMore(); ) {
        opinions.add(opinion(table.row()));
      }
      return new MapReport(version, mapLeader, connected, map, opinions, in.optionalInt());
    } catch (FieldReader.Malformed e) {
      return null;
    }
  }

  // Writing.

  private static FieldWriter fieldsOf(ClusterMap map) {
    FieldWriter servers = new FieldWriter();
    for (ServerRow server : map.servers()) {
      servers.row(fieldsOf(server));
    }
    FieldWriter assignments = new FieldWriter();
    for (Assignment assignment : map.assignments()) {
      assignments.row(fieldsOf(assignment));
    }
    FieldWriter out =
        new FieldWriter()
            .number(FORMAT)
            .number(map.highestServer())
            .number(map.highestReplica())
            .row(fieldsOf(map.policy()))
            .row(servers)
            .row(assignments);
    ClusterIdentity identity = map.identity();
    boolean isExtended = KeyspaceCodec.isExtended(map.keyspaces());
    if (identity.lineage() != 0 || isExtended) {
      out.number(map.level()).row(KeyspaceCodec.fieldsOf(map.keyspaces())).row(fieldsOf(identity));
      return isExtended ? out.row(KeyspaceCodec.extensionOf(map.keyspaces())) : out;
    }
    return map.keyspaces().highest() == 0
        ? out.lastNumber(map.level())
        : out.number(map.level()).row(KeyspaceCodec.fieldsOf(map.keyspaces()));
  }

  private static FieldWriter fieldsOf(Policy policy) {
    FieldWriter fields = new FieldWriter().number(policy.copies()).number(policy.deadAfterMillis());
    if (!policy.voters().isEmpty()) {
      return fields.number(policy.minVoters()).number(policy.flags()).row(ids(policy.voters()));
    }
    return policy.flags() == 0
        ? fields.lastNumber(policy.minVoters())
        : fields.number(policy.minVoters()).number(policy.flags());
  }

  private static FieldWriter fieldsOf(ServerRow server) {
    return new FieldWriter()
        .number(server.id())
        .text(server.address())
        .text(server.zone())
        .number(server.virtualNodes())
        .number(server.state().ordinal())
        .number(server.token())
        .lastNumber(server.hasMoved() ? 1 : 0);
  }

  private static FieldWriter fieldsOf(Assignment assignment) {
    return new FieldWriter()
        .number(assignment.reason().ordinal())
        .row(fieldsOf(assignment.target()))
        .number(assignment.reported().index())
        .row(fieldsOf(assignment.reported().rows()));
  }

  private static FieldWriter fieldsOf(List<Row> replicas) {
    FieldWriter out = new FieldWriter();
    for (Row row : replicas) {
      int votes = (row.votes() ? 1 : 0) | (row.votedBefore() ? 2 : 0);
      out.number((long) row.server() << 2 | votes).number(row.replica());
    }
    return out;
  }

  private static FieldWriter fieldsOf(Opinion opinion) {
    return new FieldWriter()
        .number(opinion.server())
        .number(opinion.state().ordinal())
        .number(opinion.suspectMillis())
        .row(ids(opinion.accusers()));
  }

  private static FieldWriter put(MapChange.GiveUp giveUp, FieldWriter out) {
    out.row(ids(giveUp.servers())).row(ids(giveUp.stuck()));
    for (MapChange.Stateless replica : giveUp.stateless()) {
      out.number(replica.group()).number(replica.replica());
    }
    return out;
  }

  private static FieldWriter ids(List<Integer> servers) {
    FieldWriter out = new FieldWriter();
    for (int server : servers) {
      out.number(server);
    }
    return out;
  }

  // Reading.

  private static List<Integer> ids(FieldReader in) {
    List<Integer> servers = new ArrayList<>();
    while (in.hasMore()) {
      require(servers.size() <= Config.MAX_GROUPS);
      servers.add(in.intUpTo(Member.MAX_NODE));
    }
    return servers;
  }

  private static List<MapChange.Stateless> stateless(FieldReader in) {
    List<MapChange.Stateless> replicas = new ArrayList<>();
    while (in.hasMore()) {
      replicas.add(
          new MapChange.Stateless(in.intUpTo(Config.MAX_GROUPS), in.longUpTo(Long.MAX_VALUE)));
    }
    return replicas;
  }

  private static Opinion opinion(FieldReader in) {
    int server = in.intUpTo(Member.MAX_NODE);
    Opinion.State state = OPINIONS[in.intUpTo(OPINIONS.length - 1)];
    return new Opinion(server, state, in.longUpTo(Long.MAX_VALUE), ids(in.row()));
  }

  private static MapChange change(FieldReader in) {
    int any = Integer.MAX_VALUE;
    return switch (in.intUpTo(any)) {
      case JOIN -> new MapChange.Join(in.text(), in.text(), in.intUpTo(any), in.bits());
      case LEAVE -> new MapChange.Leave(in.intUpTo(any));
      case GIVE_UP -> new MapChange.GiveUp(ids(in.row()), ids(in.row()), stateless(in));
      case STAY -> new MapChange.Stay(in.intUpTo(any));
      case REPLACE -> new MapChange.Replace(in.intUpTo(any));
      case RELABEL -> new MapChange.Relabel(in.intUpTo(any), in.text(), in.intUpTo(any));
      case MOVE -> new MapChange.Move(in.intUpTo(any), in.text());
      case SET_POLICY -> new MapChange.SetPolicy(policy(in.row()));
      case ENABLE_TRANSACTIONS -> new MapChange.EnableCrossPartitionTransactions();
      case CREATE_KEYSPACE -> new MapChange.CreateKeyspace(KeyspaceCodec.settings(in.row()));
      case DROP_KEYSPACE -> new MapChange.DropKeyspace(in.intUpTo(any));
      default -> throw new FieldReader.Malformed();
    };
  }

  private static ClusterMap map(FieldReader in) {
    require(in.bits() == FORMAT);
    int highestServer = in.intUpTo(Member.MAX_NODE);
    long highestReplica = in.longUpTo(Long.MAX_VALUE);
    Policy policy = policy(in.row());
    List<ServerRow> servers = new ArrayList<>();
    int lastId = 0;
    for (FieldReader table = in.row(); table.hasMore(); ) {
      ServerRow server = server(table.row());
      require(server.id() > lastId && server.id() <= highestServer);
      require(servers.size() < Config.MAX_SERVERS);
      lastId = server.id();
      servers.add(server);
    }
    List<Assignment> assignments = new ArrayList<>();
    for (FieldReader table = in.row(); table.hasMore(); ) {
      require(assignments.size() <= Config.MAX_GROUPS);
      assignments.add(assignment(assignments.size(), table.row()));
    }
    int level = in.optionalInt();
    KeyspaceTable keyspaces = in.hasMore() ? KeyspaceCodec.table(in.row()) : KeyspaceTable.NONE;
    ClusterIdentity identity = in.hasMore() ? identity(in.row()) : ClusterIdentity.NONE;
    keyspaces = in.hasMore() ? KeyspaceCodec.extended(keyspaces, in.row()) : keyspaces;
    return new ClusterMap(
        highestServer, highestReplica, policy, level, servers, assignments, keyspaces, identity);
  }

  private static FieldWriter fieldsOf(ClusterIdentity identity) {
    FieldWriter formers = new FieldWriter();
    for (ClusterIdentity.FormerIncarnation former : identity.formers()) {
      formers.number(former.incarnation()).number(former.highestServer());
    }
    FieldWriter out = new FieldWriter().number(identity.lineage()).number(identity.incarnation());
    return identity.formers().isEmpty() ? out : out.row(formers);
  }

  private static ClusterIdentity identity(FieldReader in) {
    long lineage = in.longUpTo(Long.MAX_VALUE);
    long incarnation = in.longUpTo(Long.MAX_VALUE);
    List<ClusterIdentity.FormerIncarnation> formers = new ArrayList<>();
    if (in.hasMore()) {
      for (FieldReader row = in.row(); row.hasMore(); ) {
        formers.add(
            new ClusterIdentity.FormerIncarnation(
                row.longUpTo(Long.MAX_VALUE), row.intUpTo(Character.MAX_VALUE)));
      }
    }
    return new ClusterIdentity(lineage, incarnation, formers);
  }

  private static Policy policy(FieldReader in) {
    return new Policy(
        in.intUpTo(Integer.MAX_VALUE),
        in.longUpTo(Long.MAX_VALUE),
        in.optionalInt(),
        in.optionalInt(),
        in.hasMore() ? ids(in.row()) : List.of());
  }

  private static ServerRow server(FieldReader in) {
    int id = in.intUpTo(Member.MAX_NODE);
    String address = in.text();
    String zone = in.text();
    int virtualNodes = in.intUpTo(ServerRow.MAX_VIRTUAL_NODES);
    require(virtualNodes > 0);
    ServerRow.State state = STATES[in.intUpTo(STATES.length - 1)];
    return new ServerRow(id, address, zone, virtualNodes, state, in.bits(), in.optionalInt() != 0);
  }

  private static Assignment assignment(long group, FieldReader in) {
    Assignment.Reason reason = REASONS[in.intUpTo(REASONS.length - 1)];
    List<Row> target = replicas(in.row());
    Configuration reported = new Configuration(in.longUpTo(Long.MAX_VALUE), replicas(in.row()));
    require(!target.isEmpty());
    return new Assignment(group, target, reported, reason);
  }

  private static List<Row> replicas(FieldReader in) {
    List<Row> rows = new ArrayList<>();
    while (in.hasMore()) {
      int serverAndVotes = in.intUpTo(Member.MAX_NODE << 2 | 3);
      int server = serverAndVotes >> 2;
      long replica = in.bits();
      require(server > 0 && Configuration.isIdOn(server, replica));
      require(rows.size() < Configuration.MAX_ROWS && Configuration.onServer(rows, server) == null);
      rows.add(new Row(server, replica, (serverAndVotes & 1) != 0, (serverAndVotes & 2) != 0));
    }
    return rows;
  }
}
