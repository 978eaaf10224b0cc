package io.apexkv.cli.asetcd;

import io.apexkv.client.history.HistoryName;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.TextInput;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the owner of a member's data directory set root's password, through a file that the member
 * reads and deletes at its start. That owner can read all keys from the disk anyway.
 */
record RootReset(Path directory, LocalNode node, String keyspace) {
  private static final Logger LOG = LoggerFactory.getLogger(RootReset.class);
  private static final int MAX_CHARS = 4096;

  /** Returns once the cluster has the new password. Does nothing without the file. */
  void run() throws InterruptedException {
    Path file = directory.resolve("reset-root-password");
    if (!Files.exists(file)) {
      return;
    }
    try {
      String text = TextInput.requireValid(TextInput.read(file, MAX_CHARS));
      String password = text.lines().findFirst().orElse("");
      if (password.isEmpty() || !Secrets.fitsBcrypt(password)) {
        throw new IOException("its first line must have 1 to 72 bytes");
      }
      LocalNode.retry("root's password is not reset yet", () -> set(password));
      Files.delete(file);
      LOG.warn("has reset root's password from '{}', and deleted that file", file);
    } catch (IOException failed) {
      throw new UserMistake(
          "can't reset root's password from '" + file + "': " + failed.getMessage() + ".",
          "This member must be able to read and delete that file. To keep the password, delete"
              + " it.");
    }
  }

  private void set(String password) throws IOException {
    Optional<Integer> id =
        node.keyspaces().stream()
            .filter(each -> each.name().equals(keyspace))
            .findAny()
            .map(HistoryName::id);
    Secret hash = Secrets.ofBcrypt(password, Secrets.BCRYPT_COST);
    List<Secret> secrets = List.of(hash, Secrets.ofToken(Secrets.tokenOf(hash, password)));
    var _ = node.users().change(table -> table.with(rootOf(table, id).withSecrets(secrets)));
  }

  /** Between a drop and the end of an import, the former root still guards the peer port. */
  private UserRow rootOf(UserTable table, Optional<Integer> id) {
    return Optional.ofNullable(ClosedPort.of(table))
        .map(ClosedPort::keyspace)
        .or(() -> id)
        .map(each -> table.userNamed(EtcdNames.root(each)))
        .orElseThrow(
            () ->
                new UserMistake(
                    "'" + directory + "' has the file reset-root-password, but there is no root.",
                    "Delete the file, and run 'etcdctl user add root'."));
  }
}
