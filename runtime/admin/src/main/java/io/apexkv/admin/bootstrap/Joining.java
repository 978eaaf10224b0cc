package io.apexkv.admin.bootstrap;

import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;

/** Adds a server to a cluster's map, and makes its data directory. It can be repeated. */
public final class Joining {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration ANSWER_TIME = Duration.ofSeconds(2);

  private Joining() {}

  /**
   * Joins.
   *
   * @param nodes addresses of nodes of the cluster
   * @param address where clients and servers will reach the new server
   * @return the superblock of the new directory
   * @throws UserMistake if the directory or the cluster refuses, or the cluster does not answer
   */
  public static Superblock run(Path directory, List<String> nodes, String address, Labels labels)
      throws IOException {
    return run(
        NodeConnector.dialer(nodes.getFirst()), directory, nodes, address, labels, (_, _) -> {});
  }

  /**
   * @param onAdded gets the map and the new server's id. It runs before the directory is complete,
   *     so it is repeated after a crash.
   */
  static Superblock run(
      NodeDialer dialer,
      Path directory,
      List<String> nodes,
      String address,
      Labels labels,
      ObjIntConsumer<ClusterMap> onAdded)
      throws IOException {
    MapClient cluster = new MapClient(dialer, nodes, TIMEOUT);
    ClusterDescription told = cluster.describe();
    ClusterId id = new ClusterId(told.clusterHigh(), told.clusterLow());
    SecondClusterCheck.beforeJoin(
        dialer, nodes, id, cluster.await("read the map", _ -> true), address);
    try (JoinFiles files = JoinFiles.begin(directory)) {
      long token = files.token();
      cluster.change(new MapChange.Join(address, labels.zone(), labels.virtualNodes(), token));
      ClusterMap map = cluster.await("find the new server", one -> rowOf(one, token).isPresent());
      ServerRow row = rowOf(map, token).orElseThrow();
      requireSame(directory, row, address, labels);
      onAdded.accept(map, row.id());
      Superblock first =
          Superblock.joined(id, row.id(), map.partitions().size())
              .with(map.identity())
              .raisedTo(map.level());
      files.finish(
          first,
          map.servers().stream()
              .filter(server -> server.id() <= row.id()) // later ones dial this one
              .map(server -> new Member(server.id(), addressOf(dialer, server, told)))
              .toList());
      return first;
    } catch (StartRefused refused) {
      throw new UserMistake(refused.problem(), refused.remedy());
    }
  }

  /** A node may have been given a newer address than the map has. */
  private static String addressOf(NodeDialer dialer, ServerRow server, ClusterDescription told) {
    String given = told.addressOf(server.id());
    return given == null || given.equals(server.address()) || answers(dialer, server, told)
        ? server.address()
        : given;
  }

  private static boolean answers(
      NodeDialer dialer, ServerRow server, ClusterDescription ofCluster) {
    try (NodeConnection node = dialer.connection(server.address(), ANSWER_TIME)) {
      ClusterDescription told = node.describe();
      return told.node() == server.id()
          && !ToldIdentity.of(ofCluster).excludes(ToldIdentity.of(told));
    } catch (IOException silent) {
      return false;
    }
  }

  private static Optional<ServerRow> rowOf(ClusterMap map, long token) {
    return map.servers().stream().filter(server -> server.token() == token).findFirst();
  }

  /** The row may be from an earlier attempt with other options. */
  private static void requireSame(Path directory, ServerRow row, String address, Labels labels) {
    if (!row.address().equals(address)
        || !labels.equals(new Labels(row.zone(), row.virtualNodes()))) {
      throw new UserMistake(
          "an interrupted join of '"
              + directory
              + "' has added server "
              + row.id()
              + " at "
              + row.address()
              + (row.zone().isEmpty() ? ", with no zone" : ", with zone " + row.zone())
              + " and "
              + row.virtualNodes()
              + " virtual nodes.",
          "Repeat the command with these options. Or first remove that server: ./apex server leave "
              + row.id());
    }
  }
}
