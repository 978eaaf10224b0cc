package io.apexkv.cli.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.users.UserTable;
import org.junit.jupiter.api.Test;

class UserClientTest {
  @Test
  void aChangeDoesNotOpenAClusterThatHasLostItsUsers() {
    UserTable base = UserClient.baseOf(new UserReport(0, false, UserTable.OPEN), () -> true);
    assertFalse(base.permissionsOf(Principal.MEMBER).isUnlimited());
  }

  @Test
  void otherTablesAreChangedAsTheyAre() {
    assertEquals(
        UserTable.OPEN, UserClient.baseOf(new UserReport(0, false, UserTable.OPEN), () -> false));
    assertEquals(
        UserTable.OPEN, UserClient.baseOf(new UserReport(0, true, UserTable.OPEN), () -> true));
    assertEquals(
        UserTable.OPEN, UserClient.baseOf(new UserReport(7, false, UserTable.OPEN), () -> true));
  }
}
