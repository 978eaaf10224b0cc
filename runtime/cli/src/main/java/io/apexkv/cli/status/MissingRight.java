package io.apexkv.cli.status;

import io.apexkv.cli.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Rights;

/** No other node and no later try helps a command whose user lacks a right. */
public final class MissingRight {
  private MissingRight() {}

  /**
   * For why a request has failed.
   *
   * @throws UserMistake if that is a lack of rights
   */
  public static void endsCommand(@Nullable String failure) {
    if (failure != null && failure.startsWith(Rights.NOT_ALLOWED)) {
      throw new UserMistake(
          "the cluster refuses: " + failure.substring(Rights.NOT_ALLOWED.length()) + ".",
          "Log in as a user who has it; see docs/guides/users.md.");
    }
  }
}
