package io.apexkv.kernel.map;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.nio.ByteBuffer;

/**
 * What holds for every map, and for every map that a leader computes from another. Only audits
 * check it, because maps also come from disks and from other releases.
 */
public final class MapInvariants {

  private MapInvariants() {}

  public static void check(ClusterMap map) {
    int lastId = 0;
    for (ServerRow server : map.servers()) {
      Check.that(
          server.id() > lastId && server.id() <= map.highestServer(),
          "servers ascend, and have used ids",
          server.id());
      lastId = server.id();
    }
    for (Assignment assignment : map.assignments()) {
      for (Row row : assignment.target()) {
        Check.that(
            row.equals(Configuration.onServer(assignment.target(), row.server()))
                && !row.votedBefore(),
            "a target has one plain row for each server",
            assignment.group());
        Check.that(row.replica() <= map.highestReplica(), "replicas have used ids", row.replica());
      }
    }
  }

  public static void checkStep(ClusterMap before, ClusterMap after) {
    check(after);
    ByteBuffer bytes = MapCodec.encode(after);
    Check.that(
        after.equals(MapCodec.decodeMap(bytes, 0, bytes.capacity())),
        "replicas read the map that was written");
    Check.that(
        after.highestServer() >= before.highestServer()
            && after.highestReplica() >= before.highestReplica()
            && after.keyspaces().highest() >= before.keyspaces().highest(),
        "used ids stay used");
    Check.that(after.level() >= before.level(), "the level never falls", after.level());
    Check.that(
        after.policy().crossPartitionTransactions()
            || !before.policy().crossPartitionTransactions(),
        "cross-partition transactions stay on");
    for (ServerRow server : after.servers()) {
      ServerRow old = before.server(server.id());
      boolean wasLost = old != null && old.state() == ServerRow.State.LOST;
      Check.that(
          !before.isGone(server.id()) && (!wasLost || server.state() == ServerRow.State.LOST),
          "a gone or lost server never returns",
          server.id());
    }
    for (Assignment partition : after.partitions()) {
      for (Row row : partition.target()) {
        Check.that(
            !before.hasEnded(partition.group(), row.replica())
                || Configuration.ofReplica(partition.reported().rows(), row.replica()) != null,
            "a replica that may be dropped is not wanted again",
            row.replica());
      }
    }
    for (Keyspace keyspace : after.keyspaces().rows()) {
      Keyspace old = before.keyspaces().find(keyspace.id());
      if (old != null) {
        boolean stays =
            old.copies().equals(keyspace.copies()) && old.next().equals(keyspace.next());
        Check.that(
            keyspace.epoch() >= old.epoch() + (stays ? 0 : 1),
            "other copies have a later epoch",
            keyspace.id());
      }
    }
  }
}
