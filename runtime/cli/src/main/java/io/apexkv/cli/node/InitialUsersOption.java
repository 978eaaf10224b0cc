package io.apexkv.cli.node;

import io.apexkv.cli.users.UserClient;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.users.UserRules;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.node.SuperblockEdits;
import io.apexkv.server.node.SuperblockPaths;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * The option of {@code node} for the users of a new cluster. A founder's superblock says from the
 * beginning that the cluster has users, so the node admits only the cluster key until they are
 * stored. They can only be the first table, so an upgrade locks nobody out, and a removed user
 * never returns.
 */
final class InitialUsersOption {
  private static final Logger LOG = LoggerFactory.getLogger(InitialUsersOption.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  @Option(
      names = "--initial-users",
      split = ",",
      paramLabel = "NAME:ROLE",
      description =
          "Users of a new or restored cluster that has none, each for the client certificate of its"
              + " name. Other certificates then have no permissions. Default: none.")
  private List<String> users = List.of();

  void requireValid(ServerTls tls) {
    if (users.isEmpty()) {
      return;
    }
    if (!tls.requiresAuthentication()) {
      throw new UserMistake(
          "--initial-users names certificates, but this node demands none.",
          "Give --tls-client-ca, without --client-tls prefer.");
    }
    String problem = UserRules.problem(UserTable.OPEN, table());
    if (!problem.isEmpty()) {
      throw new UserMistake(
          "--initial-users is '" + String.join(",", users) + "': " + problem + ".",
          "Write it like client:admin,prometheus:monitor.");
    }
  }

  /**
   * Marks the directory of a new cluster before its first boot.
   *
   * @return whether the node expects users, but has never seen a table that restricts anybody
   */
  boolean prepare(Path directory) throws IOException, StartRefused {
    if (users.isEmpty()) {
      return false;
    }
    SuperblockEdits.awaitUsers(directory);
    return SuperblockPaths.peek(directory)
        .filter(it -> it.has(Superblock.HAS_USERS) && !it.has(Superblock.ACCESS_RESTRICTED))
        .isPresent();
  }

  private UserTable table() {
    UserTable table = UserTable.OPEN.withDefaultOff();
    for (String user : users) {
      String name = user.replaceFirst(":.*", "");
      table =
          table.with(
              table
                  .newUser(name)
                  .withRoles(List.of(user.replaceFirst("[^:]*:?", "")))
                  .withSecrets(List.of(Secrets.ofCertificate(name))));
    }
    return table;
  }

  /** Each founder tries until the cluster has users. */
  void applyInBackground(NodeSettings founder) {
    Thread.ofPlatform().daemon().name("initial-users").start(() -> apply(founder));
  }

  private void apply(NodeSettings founder) {
    while (true) {
      try {
        new UserClient(List.of(founder.localAddress())).storeFirst(table());
        return;
      } catch (UserMistake notYet) {
        LOG.warn("--initial-users is not applied yet, and is retried: {}", notYet.getMessage());
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }
}
