package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import io.grpc.StatusRuntimeException;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdUsersTest {

  private static final List<Secret> SECRETS = List.of(Secrets.ofToken("new"));

  private final EtcdUsers users = view(view(UserTable.OPEN).addUser("app", _ -> List.of()));

  private static EtcdUsers view(UserTable table) {
    return new EtcdUsers(table, 7, 4);
  }

  @Test
  void permissionsOutsideTheKeyspaceCannotBeTakenOver() {
    EtcdUsers promoted = view(users.table().with(users.user("app").withRoles(List.of("backup"))));
    assertThrows(StatusRuntimeException.class, () -> promoted.setSecrets("app", _ -> SECRETS));

    EtcdUsers widened =
        view(users.table().with(new RoleRow("etcd7.ops", List.of(Grant.of(Permission.ADMIN)))));
    assertThrows(StatusRuntimeException.class, () -> widened.grantRole("app", "ops"));
  }
}
