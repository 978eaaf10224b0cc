package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.server.access.UserFormatter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code apex role list}. */
@Command(
    name = "list",
    description = {"Lists the roles with their permissions."},
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      ExitCodes.FAILED_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {"  ./apex role list"})
final class RoleListCommand extends AuthSubcommand {

  @Override
  void run(UserClient cluster) {
    KeyspaceResolver keyspaces = keyspaces();
    Table table = new Table().left("ROLE").left("RIGHT").left("KEYSPACE").left("PREFIX");
    List<Facts> roles = new ArrayList<>();
    for (RoleRow role : cluster.newest().table().roles()) {
      List<Facts> grants = new ArrayList<>();
      for (Grant grant : role.grants()) {
        String right = UserFormatter.label(grant.permission());
        boolean isForKeys = grant.permission().isForKeys();
        String keyspace = isForKeys ? keyspaces.name(grant.keyspace()) : "";
        byte[] prefix = grant.prefix().getBytes(StandardCharsets.ISO_8859_1);
        String shown =
            prefix.length > 0 ? ValueText.shown(prefix, true) : isForKeys ? "(all keys)" : "";
        table.row(Stream.of(role.name(), right, keyspace, shown).map(Cell::of).toList());
        grants.add(
            new Facts()
                .add("right", right)
                .add("keyspace", keyspace)
                .add("prefix", new String(prefix, StandardCharsets.UTF_8)));
      }
      if (grants.isEmpty()) {
        table.row(Stream.of(role.name(), "-", "", "").map(Cell::of).toList());
      }
      roles.add(new Facts().add("name", role.name()).add("grants", grants));
    }
    show(table, new Facts().add("roles", roles));
  }
}
