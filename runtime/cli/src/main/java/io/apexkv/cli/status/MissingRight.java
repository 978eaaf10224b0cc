package io.apexkv.cli.status;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;

/** No other node and no later try helps a command whose user lacks a right. */
public final class MissingRight {
  private MissingRight() {}

  /**
   * For why a request has failed.
   *
   * @throws UserMistake if that is a lack of rights
   */
  public static void endsCommand(@Nullable String failure) {
    if (failure != null && ErrorCause.NOT_ALLOWED.matches(failure)) {
      throw new UserMistake(
          "the cluster refuses: " + ErrorCause.NOT_ALLOWED.detail(failure) + ".",
          "Log in as a user who has it; see docs/guides/users.md.");
    }
  }
}
