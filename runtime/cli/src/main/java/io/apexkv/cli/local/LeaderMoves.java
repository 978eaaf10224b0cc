package io.apexkv.cli.local;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnection.AnswerFrame;
import io.apexkv.cli.status.PermissionErrors;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/** Asks leaders to hand over, and repeats that until other nodes lead or the time is over. */
final class LeaderMoves {

  /** A node answers within this time, or never. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMillis(50);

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
  private final long deadlineNanos;

  /**
   * @param target the next leader, or 0 for any other node
   */
  LeaderMoves(List<Long> groups, int target, Duration timeout) {
    groups.forEach(group -> moves.put(group, new Move(group)));
    this.target = target;
    deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  /** Asks the nodes in turn; each forwards to the leaders. */
  List<Move> run(List<String> addresses) {
    for (int turn = 0; hasTime() && !open().isEmpty(); turn++) {
      LockSupport.parkNanos(turn == 0 ? 0 : PAUSE.toNanos());
      String address = addresses.get(turn % addresses.size());
      try (NodeConnection node = AdminClient.of(address, ANSWER_TIME).connect()) {
        for (GroupStatus status : node.describe().groups()) {
          Move move = moves.get(status.group());
          if (move != null && !move.isDone && status.leader() != 0) {
            advance(move, status.leader(), node);
          }
        }
      } catch (IOException failed) {
        open().forEach(move -> move.problem = address + ": " + failed.getMessage());
      }
    }
    return List.copyOf(moves.values());
  }

  private void advance(Move move, int leader, NodeConnection node) throws IOException {
    move.from = move.from == 0 ? leader : move.from;
    move.leader = leader;
    move.isDone = target == 0 ? leader != move.from : leader == target;
    if (move.isDone || !hasTime()) {
      return;
    }
    AnswerFrame answer = node.ask(ClientCommand.TRANSFER_LEADER, move.group, target);
    if (answer.code() == ClientAnswer.OK) {
      move.wasBegun = true;
      move.problem = "the hand-over began, but the successor was not elected";
      return;
    }
    String refusal =
        StandardCharsets.US_ASCII.decode(answer.payload().position(Integer.BYTES)).toString();
    PermissionErrors.throwIfDenied(refusal);
    if (!move.wasBegun || !ErrorWord.BUSY.matches(refusal)) {
      move.problem = ErrorWord.sentence(refusal);
    }
  }

  private List<Move> open() {
    return moves.values().stream().filter(move -> !move.isDone).toList();
  }

  private boolean hasTime() {
    return System.nanoTime() - deadlineNanos < 0;
  }
}
