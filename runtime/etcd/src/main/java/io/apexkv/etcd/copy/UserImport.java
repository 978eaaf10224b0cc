package io.apexkv.etcd.copy;

import com.google.protobuf.ByteString;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Printable;
import io.apexkv.etcd.service.EtcdAuth;
import io.etcd.jetcd.api.User;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes etcd's users into a cluster's user table. If the cluster refuses them, it writes only
 * root, so it never opens what the source protects.
 */
final class UserImport {

  private static final ByteString ROOT = ByteString.copyFromUtf8("root");

  /** Authentication is enabled, and nobody has a password. */
  static final EtcdAuth CLOSED =
      new EtcdAuth(
          List.of(User.newBuilder().setName(ROOT).addRoles("root").build()), List.of(), true);

  /** Runs after the table was read, and before it is replaced. */
  @FunctionalInterface
  interface Precondition {
    void require() throws IOException;
  }

  private final EtcdCopier.UserWriter writer;
  private final List<String> warnings = new ArrayList<>();

  UserImport(EtcdCopier.UserWriter writer) {
    this.writer = writer;
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Whether the source may have users or passwords that were not copied. */
  boolean isIncomplete() {
    return !warnings.isEmpty();
  }

  void copy(EtcdSource source, int keyspace, Precondition precondition) throws IOException {
    EtcdAuth auth = source.auth();
    if (auth == null) {
      warnings.add(
          !source.mayHideUsers()
              ? "The snapshot has no record of users, as in version 0.2.0, so authentication is"
                  + " disabled. If the source had users, add them again, and run 'etcdctl auth"
                  + " enable'."
              : "The source refuses to show its users. As there, authentication is disabled.");
      return;
    }
    if (auth.equals(CLOSED)) {
      warnings.add(
          "etcd's users and roles were not copied, because only root may read them. Authentication"
              + " stays enabled, with root as the only user.");
    }
    if (auth.equals(EtcdAuth.NONE)) {
      return;
    }
    try {
      write(auth, keyspace, precondition);
    } catch (UserMistake refused) {
      if (refused.exitCode() != ExitCodes.WRONG_USE) {
        throw refused;
      }
      warnings.add("etcd's users and roles were not copied, because " + refused.getMessage());
      if (auth.isEnabled()) {
        writeOnlyRoot(auth, keyspace, precondition);
      }
    }
  }

  private void writeOnlyRoot(EtcdAuth auth, int keyspace, Precondition precondition)
      throws IOException {
    User.Builder root = CLOSED.users().getFirst().toBuilder();
    auth.users().stream()
        .filter(user -> user.getName().equals(ROOT))
        .forEach(user -> root.setPassword(user.getPassword()));
    write(new EtcdAuth(List.of(root.build()), List.of(), true), keyspace, precondition);
    warnings.add("Authentication stays enabled, with root as the only user.");
  }

  private void write(EtcdAuth auth, int keyspace, Precondition precondition) throws IOException {
    try {
      writer.change(
          keyspace,
          table -> {
            try {
              precondition.require();
              return auth.applyTo(table, keyspace);
            } catch (IOException failed) {
              throw new UncheckedIOException(failed);
            } catch (IllegalArgumentException invalid) {
              throw new UserMistake(invalid.getMessage() + ".", UserMistake.UNCHANGED);
            }
          });
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
    warnings.addAll(passwordWarning(auth));
  }

  /** Empty if every password is there. */
  static List<String> passwordWarning(EtcdAuth auth) {
    return auth.lostPasswords().isEmpty()
        ? List.of()
        : List.of(
            "The passwords of these users were not copied, so they can't log in with them: "
                + Printable.of(String.join(", ", auth.lostPasswords()))
                + ". Root can set new ones. To reset root's, see docs/reference/as-etcd.md.");
  }
}
