package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Changes of the cluster map and of the user table that break a rule, and must be refused. */
final class AdminProbes {
  private static final long TOKEN = 0x5EED;
  private static final int UNKNOWN_SERVER = 999;
  private static final int UNKNOWN_KEYSPACE = 999;

  private AdminProbes() {}

  /**
   * @param server a member of the cluster
   */
  static List<Probe> ofMap(ClusterMap map, int server) {
    List<MapChange> changes =
        new ArrayList<>(
            List.of(
                new MapChange.Join("host:1", "", 1, 0),
                new MapChange.Join("host:1", "a zone", 1, TOKEN),
                new MapChange.Relabel(server, "", 0),
                new MapChange.Move(server, "host"),
                new MapChange.Relabel(server, "", ServerRow.MAX_VIRTUAL_NODES + 1),
                new MapChange.Relabel(server, "z".repeat(ServerRow.MAX_ZONE_LENGTH + 1), 1),
                new MapChange.Leave(0),
                new MapChange.GiveUp(List.of(0), List.of(), List.of()),
                new MapChange.GiveUp(
                    List.of(UNKNOWN_SERVER), List.of(), List.of(new MapChange.Stateless(1, 1))),
                new MapChange.DropKeyspace(0),
                new MapChange.DropKeyspace(UNKNOWN_KEYSPACE),
                new MapChange.SetPolicy(
                    new ClusterMap.Policy(ClusterMap.Policy.MAX_COPIES + 1, 1000)),
                new MapChange.SetPolicy(
                    new ClusterMap.Policy(1, ClusterMap.Policy.MAX_DEAD_AFTER_MILLIS + 1)),
                keyspace("", 1, 1, 100),
                keyspace("n".repeat(33), 1, 1, 100),
                keyspace("probe", 99, 99, 100),
                keyspace("probe", 1, 0, 100),
                new MapChange.Move(UNKNOWN_SERVER, "host:1"),
                new MapChange.Relabel(UNKNOWN_SERVER, "", 1),
                new MapChange.Leave(UNKNOWN_SERVER),
                new MapChange.Stay(UNKNOWN_SERVER),
                new MapChange.Replace(UNKNOWN_SERVER),
                new MapChange.SetPolicy(new ClusterMap.Policy(0, 1000)),
                new MapChange.SetPolicy(new ClusterMap.Policy(1, 99)),
                keyspace("a name", 1, 1, 100),
                keyspace("default", 1, 1, 100),
                keyspace("probe", 0, 1, 100),
                keyspace("probe", 1, 2, 100),
                keyspace("probe", 2, 1, 100),
                keyspace("probe", 1, 1, 99)));
    for (String address :
        List.of(
            ":1",
            "host:",
            "host:65536",
            "a host:1",
            "[::1:1",
            "[::]:1",
            "0.0.0.0:1",
            "host:0",
            "host:x",
            "host:-1",
            "[:1")) {
      changes.add(new MapChange.Join(address, "", 1, TOKEN));
    }
    for (Keyspace existing : map.keyspaces().rows()) {
      changes.add(keyspace(existing.name(), 1, 1, existing.settings().graceMillis() + 1));
    }
    boolean hasNoSpare = map.servers().size() <= map.policy().copies();
    List<Integer> voters = map.policy().voters();
    if (hasNoSpare
        && (voters.isEmpty() || voters.contains(server)) // etcd's learners may always leave
        && map.servers().stream().allMatch(ServerRow::isMember)
        && map.hasPartitionOn(server)) {
      changes.add(new MapChange.Leave(server));
    }
    return changes.stream()
        .map(
            change ->
                new Probe(
                    change.toString(),
                    ClientCommand.CHANGE_MAP,
                    Probe.remaining(MapCodec.encode(change)),
                    Probe.error(ErrorWord.REFUSED)))
        .toList();
  }

  private static MapChange keyspace(String name, int copies, int quorum, long graceMillis) {
    return new MapChange.CreateKeyspace(
        new KeyspaceSettings(name, copies, quorum, quorum, false, graceMillis));
  }

  static List<Probe> ofUsers(UserReport current) {
    UserTable table = current.table();
    UserRow anonymous = table.users().getFirst();
    UserRow user = table.newUser("probe");
    Secret secret = new Secret(Secret.Kind.TOKEN, "probe");
    List<UserRow> withoutRoles =
        table.users().stream().map(each -> each.withRoles(List.of())).toList();
    Map<String, UserTable> invalid = new TreeMap<>();
    invalid.put("an invalid user name", table.with(table.newUser("a name")));
    invalid.put("a brace in a user name", table.with(table.newUser("a{")));
    invalid.put("a duplicate user name", table.with(table.newUser(anonymous.name())));
    invalid.put(
        "a renamed user",
        table.with(new UserRow(anonymous.id(), "probe", anonymous.roles(), List.of())));
    invalid.put("an unknown role", table.with(user.withRoles(List.of("probe"))));
    invalid.put("a duplicate secret", table.with(user.withSecrets(List.of(secret, secret))));
    invalid.put("a secret of 'default'", table.with(anonymous.withSecrets(List.of(secret))));
    invalid.put("an empty role name", table.with(new RoleRow("", List.of())));
    invalid.put(
        "a changed admin role",
        table.with(
            new RoleRow("admin", List.of(Grant.of(Permission.ADMIN), Grant.of(Permission.READ)))));
    invalid.put(
        "a prefix for backups",
        table.with(new RoleRow("probe", List.of(new Grant(Permission.BACKUP, 0, "p")))));
    invalid.put(
        "no admin who can log in",
        new UserTable(table.highestUser(), withoutRoles, table.roles())
            .with(user.withRoles(List.of("admin"))));
    // The report may be stale, and a plan's value limit may be too low for the table.
    Predicate<ByteBuffer> refused =
        Probe.error(ErrorWord.REFUSED, ErrorWord.TOO_LARGE)
            .or(answer -> ClientFrame.command(answer, 0) == ClientAnswer.CAS_FAILED);
    List<Probe> probes = new ArrayList<>();
    invalid.forEach(
        (description, next) ->
            probes.add(
                new Probe(
                    description,
                    ClientCommand.SET_USERS,
                    Probe.remaining(UserCodec.encodeChange(current.version(), next)),
                    refused)));
    return probes;
  }
}
