package io.apexkv.cli.server;

import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.List;
import java.util.Locale;

/** A partition whose replicas are not yet what its target asks for. */
record RunningMove(Assignment partition, Census census) {

  static List<RunningMove> all(Census census) {
    return census.map().partitions().stream()
        .filter(partition -> !partition.isSettled())
        .map(partition -> new RunningMove(partition, census))
        .toList();
  }

  /** Why a target was changed, to follow "because". */
  static String because(Assignment.Reason reason) {
    return switch (reason) {
      case FOUNDED -> "the cluster began so";
      case COPIES -> "its number of copies was not that of the policy";
      case LEAVING -> "a server was told to leave";
      case LOST -> "a server was declared lost";
      case DEAD -> "a server was dead for too long";
      case ZONES -> "its replicas shared a zone";
      case SHARE -> "the servers' shares were uneven";
    };
  }

  /** The servers that lose their replica. */
  List<Integer> from() {
    return partition.reported().rows().stream()
        .filter(row -> Configuration.ofReplica(partition.target(), row.replica()) == null)
        .map(Row::server)
        .toList();
  }

  /** The servers that get a replica or a vote. */
  List<Integer> to() {
    return partition.target().stream().filter(this::isNew).map(Row::server).sorted().toList();
  }

  private boolean isNew(Row wanted) {
    Row present = Configuration.ofReplica(partition.reported().rows(), wanted.replica());
    return present == null
        || (wanted.votes()
            && !(partition.reported().isJoint() ? present.votedBefore() : present.votes()));
  }

  String sentence() {
    return "Partition "
        + partition.group()
        + " "
        + action()
        + ", because "
        + because(partition.reason())
        + ": "
        + step()
        + ".";
  }

  private String action() {
    if (to().isEmpty()) {
      return from().isEmpty() ? "changes its votes" : "leaves " + servers(from());
    }
    return from().isEmpty()
        ? "comes to " + servers(to())
        : "moves from " + servers(from()) + " to " + servers(to());
  }

  private static String servers(List<Integer> ids) {
    return Amounts.numbered("server", ids);
  }

  /** How far it is. */
  private String step() {
    if (partition.reported().isJoint()) {
      return "switching the votes";
    }
    if (to().isEmpty()) {
      return "finishing";
    }
    int newcomer = to().getFirst();
    if (!census.of(newcomer).answers()) {
      return "waiting for server " + newcomer;
    }
    if (partition.reported().onServer(newcomer) == null) {
      return "starting";
    }
    long committed =
        partition.reported().rows().stream()
            .flatMap(row -> census.status(row.server(), partition.group()).stream())
            .mapToLong(GroupStatus::commit)
            .max()
            .orElse(0);
    return census
        .status(newcomer, partition.group())
        .map(status -> "copying, at entry " + status.applied() + " of " + committed)
        .orElse("copying");
  }

  Facts facts() {
    return new Facts()
        .add("group", partition.group())
        .add("from", from())
        .add("to", to())
        .add("reason", partition.reason().name().toLowerCase(Locale.ROOT))
        .add("step", step());
  }
}
