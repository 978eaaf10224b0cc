package io.apexkv.cli.server;

import io.apexkv.console.shell.Printable;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.users.UserTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** What {@code refound} may lose besides the writes of Raft partitions. */
final class RefoundRisks {
  private RefoundRisks() {}

  /**
   * @param refoundsMap whether group 0, which also stores the users, has lost its majority
   * @param keyspaces the quorum keyspaces, as placed before the servers are removed
   */
  static List<String> of(boolean refoundsMap, List<Keyspace> keyspaces, List<Integer> lost) {
    List<String> sentences = new ArrayList<>();
    if (refoundsMap) {
      sentences.add(
          "Users, permissions and keyspaces may roll back: a removed user may return, and anonymous"
              + " clients may regain access. Keep clients away until you have checked 'apex user"
              + " list' and 'apex keyspace list'. If the survivors' own users are lost, anonymous"
              + " clients lose all permissions, and you need the cluster key for 'apex user add"
              + " NAME --role admin'.");
    }
    for (Keyspace keyspace : keyspaces) {
      long atRisk = 0;
      long emptied = 0;
      for (List<Integer> replicas : keyspace.copies()) {
        long gone = replicas.stream().filter(lost::contains).count();
        atRisk += gone >= Math.min(keyspace.settings().write(), replicas.size()) ? 1 : 0;
        emptied += gone == replicas.size() ? 1 : 0;
      }
      if (atRisk > 0) {
        sentences.add(
            "The quorum keyspace '%s' may lose writes in %d of its %d partitions.%s"
                .formatted(
                    keyspace.name(),
                    atRisk,
                    Keyspace.PARTITIONS,
                    emptied == 0 ? "" : " ALL keys are lost in " + emptied + " of them."));
      }
    }
    return sentences;
  }

  /** The survivors can't know of a lost removal, so the operator must look for it. */
  static String remainingUsers(UserTable table) {
    String users =
        table.users().stream()
            .map(
                user ->
                    "%s (%s)"
                        .formatted(
                            user.name(),
                            user.roles().isEmpty() ? "no role" : String.join(", ", user.roles())))
            .collect(Collectors.joining(", "));
    return "These users remain: "
        + Printable.of(users)
        + ". Repeat any removal, revocation or change of password that is lost.";
  }
}
