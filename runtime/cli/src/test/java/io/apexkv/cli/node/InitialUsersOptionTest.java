package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.apexkv.kernel.users.UserTable;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class InitialUsersOptionTest {

  private final InitialUsersOption option =
      CommandLine.populateCommand(new InitialUsersOption(), "--initial-users=client:admin");

  @Test
  void anEarlierUserDoesNotCancelThem() {
    UserTable applied = option.appliedTo(UserTable.OPEN.with(UserTable.OPEN.newUser("early")));
    assertFalse(applied.isDefaultAdmin());
    assertNotNull(applied.userNamed("client"));
    assertNotNull(applied.userNamed("early"));
  }

  @Test
  void aLateFounderBringsNoRemovedUserBack() {
    UserTable applied = option.appliedTo(UserTable.OPEN);
    UserTable removed = applied.without(Objects.requireNonNull(applied.userNamed("client")));
    assertEquals(removed, option.appliedTo(removed));
  }
}
