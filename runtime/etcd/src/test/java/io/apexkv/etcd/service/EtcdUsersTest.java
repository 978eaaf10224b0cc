package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
    return new EtcdUsers(table, 7);
  }

  @Test
  void onlyALossOfAccessIsARestriction() {
    EtcdUsers withRole = view(users.addRole("ops"));
    EtcdUsers granted = view(withRole.grantRole("app", "ops"));
    EtcdUsers withSecret = view(granted.setSecrets("app", _ -> SECRETS));
    assertFalse(users.isRestrictedBy(withSecret.table()));
    assertTrue(withSecret.isRestrictedBy(granted.table()));
    assertTrue(granted.isRestrictedBy(withRole.table()));
    assertTrue(withRole.isRestrictedBy(users.table()));
    assertTrue(users.isRestrictedBy(users.deleteUser("app")));

    EtcdUsers root = view(view(users.addUser("root", _ -> SECRETS)).grantRole("root", "root"));
    assertTrue(root.isRestrictedBy(root.enable()));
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
