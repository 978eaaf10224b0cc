package io.apexkv.cli.exchange;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import java.io.IOException;
import java.time.Duration;

/** The replication state that a reply to Redis' INFO shows. */
record RedisReplication(String info) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  static RedisReplication of(RedisConnection link) throws IOException {
    return new RedisReplication(link.ask("INFO", "replication").text());
  }

  boolean isReplica() {
    return field("role").equals("slave");
  }

  /**
   * Waits until this replica applies something from its master, which pings every 10 s by default.
   * A link that is "up" proves nothing: it outlasts a network partition by a minute, and may lead
   * to another replica that is cut off.
   *
   * @throws UserMistake if the replica may be stale
   */
  void awaitMaster(RedisConnection link, Duration timeout) throws IOException {
    Deadline deadline = Deadline.after(timeout);
    for (RedisReplication now = this; now.follows(this); now = of(link)) {
      if (!now.field("slave_repl_offset").equals(field("slave_repl_offset"))) {
        return;
      }
      if (!deadline.pause(POLL_INTERVAL)) {
        throw stale("has received nothing from its master for " + timeout.toSeconds() + " s");
      }
    }
    throw stale("is cut off from its master, or is still loading its data");
  }

  /** Whether the link is up, and the data has the same origin as before. */
  boolean follows(RedisReplication before) {
    return field("master_link_status").equals("up")
        && field("master_replid").equals(before.field("master_replid"));
  }

  private String field(String name) {
    return info.lines()
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1))
        .findAny()
        .orElse("");
  }

  private static UserMistake stale(String problem) {
    return new UserMistake(
        ExitCodes.FAILED,
        "nothing was imported: this Redis is a replica that " + problem + ".",
        "Import from the master. To take the replica's data as it is, add --allow-stale.");
  }
}
