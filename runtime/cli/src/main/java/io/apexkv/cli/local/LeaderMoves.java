package io.apexkv.cli.local;

import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnection.AnswerFrame;
import io.apexkv.admin.PermissionErrors;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Asks leaders to hand over, and repeats that until other nodes lead or the time is over. */
final class LeaderMoves {

  /** What became of one group. Nodes are 0 if unknown. */
  static final class Move {
    final long group;
    int from;
    int leader;
    boolean isDone;
    boolean wasBegun;

    /** Why it is not done. */
    String problem = "it has no leader";

    Move(long group) {
      this.group = group;
    }
  }

  private final Map<Long, Move> moves = new TreeMap<>();
  private final int target;
  private final Deadline deadline;

  /**
   * @param target the next leader, or 0 for any other node
   */
  LeaderMoves(List<Long> groups, int target, Duration timeout) {
    groups.forEach(group -> moves.put(group, new Move(group)));
    this.target = target;
    deadline = Deadline.after(timeout);
  }

  /** Asks the nodes in turn; each forwards to the leaders. */
  List<Move> run(List<String> addresses) {
    try (ClusterClient cluster =
        new ClusterClient(
            addresses, ClusterClient.RESPONSE_TIMEOUT, (own, other) -> !own.excludes(other))) {
      do {
        try {
          for (GroupStatus status : cluster.describe().groups()) {
            Move move = moves.get(status.group());
            if (move != null && !move.isDone && status.leader() != 0) {
              advance(move, status.leader(), cluster.connection());
            }
          }
          cluster.failOver();
        } catch (IOException failed) {
          String problem = cluster.failOver() + ": " + failed.getMessage();
          open().forEach(move -> move.problem = problem);
        }
      } while (!open().isEmpty() && deadline.pause(ClusterClient.RETRY_PAUSE));
    }
    return List.copyOf(moves.values());
  }

  private void advance(Move move, int leader, NodeConnection node) throws IOException {
    move.from = move.from == 0 ? leader : move.from;
    move.leader = leader;
    move.isDone = target == 0 ? leader != move.from : leader == target;
    if (move.isDone || deadline.hasPassed()) {
      return;
    }
    AnswerFrame answer = node.ask(ClientCommand.TRANSFER_LEADER, move.group, target);
    if (answer.code() == ClientAnswer.OK) {
      move.wasBegun = true;
      move.problem = "the leadership transfer began, but the successor was not elected";
      return;
    }
    String refusal = answer.message();
    PermissionErrors.throwIfDenied(refusal);
    if (!move.wasBegun || !ErrorWord.BUSY.matches(refusal)) {
      move.problem = ErrorWord.sentence(refusal);
    }
  }

  private List<Move> open() {
    return moves.values().stream().filter(move -> !move.isDone).toList();
  }
}
