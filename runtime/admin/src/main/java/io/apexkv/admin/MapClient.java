package io.apexkv.admin;

import io.apexkv.admin.NodeConnection.AnswerFrame;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Reads and changes a cluster's map. It asks the nodes in turn, until one of them succeeds. */
public final class MapClient {

  private final ClusterClient cluster;
  private final Duration timeout;

  /**
   * @param addresses of nodes of one cluster, at least 1
   * @param timeout how long each call may try
   */
  public MapClient(List<String> addresses, Duration timeout) {
    cluster = ClusterClient.ofLineage(addresses);
    this.timeout = timeout;
  }

  /** A client with its own credentials, instead of those of this process. */
  public MapClient(NodeDialer dialer, List<String> addresses, Duration timeout) {
    cluster = new ClusterClient(_ -> dialer, addresses, ClusterClient.RESPONSE_TIMEOUT, null);
    this.timeout = timeout;
  }

  /** What some node says of itself and its cluster. */
  public ClusterDescription describe() {
    return repeat("reach the cluster", NodeConnection::describe);
  }

  /**
   * Repeats a change until it is committed; that does no harm.
   *
   * @throws UserMistake with {@link ExitCodes#WRONG_USE} if the cluster refuses it, and with {@link
   *     ExitCodes#FAILED} if the time is over. Then the change may still take effect
   */
  public void change(MapChange change) {
    AnswerFrame answer = repeat("change the cluster's map", node -> send(node, change));
    if (answer.code() != ClientAnswer.OK) {
      String sentence = ErrorWord.sentence(answer.message());
      throw new UserMistake("the cluster refuses: " + sentence + ".", UserMistake.UNCHANGED);
    }
  }

  /** Sets the replication factor, and keeps the rest of a map's policy. */
  public void setCopies(ClusterMap map, int copies) {
    ClusterMap.Policy old = map.policy();
    change(
        new MapChange.SetPolicy(
            new ClusterMap.Policy(
                copies, old.deadAfterMillis(), old.minVoters(), old.flags(), old.voters())));
  }

  private static AnswerFrame send(NodeConnection node, MapChange change) throws IOException {
    AnswerFrame answer = node.ask(ClientCommand.CHANGE_MAP, MapCodec.encode(change));
    if (answer.code() != ClientAnswer.OK && ErrorWord.of(answer.message()) != ErrorWord.REFUSED) {
      throw new IOException(answer.message());
    }
    return answer;
  }

  /**
   * Waits until some node has a map that is as wanted.
   *
   * @param what the wait is for, to follow "can't"
   * @throws UserMistake if the time is over
   */
  public ClusterMap await(String what, Predicate<ClusterMap> wanted) {
    return repeat(
        what,
        node -> {
          ClusterMap map = node.map().map();
          if (!wanted.test(map)) {
            throw new IOException("its map does not show it");
          }
          return map;
        });
  }

  private <T> T repeat(String what, AdminClient.Request<T> request) {
    var retries =
        cluster.retries(
            timeout,
            "can't " + what + " within " + timeout.toSeconds() + " s;",
            "A change needs a majority of the servers. Check them with 'apex status', then repeat"
                + " the command. If the majority is permanently lost, see 'apex explain'.");
    while (true) {
      try (cluster) {
        return request.send(cluster.connection());
      } catch (IOException failed) {
        retries.accept(failed.getMessage());
      }
    }
  }
}
