package io.apexkv.kernel.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.users.UserReport;
import org.junit.jupiter.api.Test;

class UserServiceTest {
  @Test
  @SuppressWarnings("NullAway") // the report of a missing table asks no other service
  void aNodeThatHasLostItsUsersReportsATableThatAdmitsNobody() {
    UserService users = new UserService(null, null, null, Timing.DEFAULT);
    users.booted(true);
    UserReport report = users.report();
    assertTrue(report.isMissing());
    assertTrue(report.table().permissionsOf(Principal.MEMBER).isEmpty());
  }
}
