package io.apexkv.admin;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;

/** Fails a command on a permission error, which neither a retry nor another node can fix. */
public final class PermissionErrors {
  private PermissionErrors() {}

  /**
   * Checks a request's error message.
   *
   * @throws UserMistake if permission was denied
   */
  public static void throwIfDenied(@Nullable String failure) {
    if (failure != null && ErrorCause.NOT_ALLOWED.matches(failure)) {
      throw new UserMistake(
          "the cluster refuses: " + ErrorCause.NOT_ALLOWED.detail(failure) + ".",
          "Log in as a user who has it; see docs/guides/users.md. For as-etcd, give --user root.");
    }
  }
}
