package io.apexkv.kernel.txn;

import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A transaction's clauses, split by partition. It combines the votes as one partition would. */
final class TxnPlan {

  /** What a fused commit allows for the result of a GET. A longer one costs another commit. */
  private static final int FUSED_GET_BYTES = 4096;

  /** The participants, ascending. Arrays "by participant" have this order. */
  final long[] groups;

  /** By participant: its clauses. */
  final ByteBuffer[] parts;

  // By clause: its participant, its position in that part, and its section.
  private final byte[] owners;
  private final byte[] positions;
  private final byte[] sections;

  /** The participant that has the first key. */
  final int coordinator;

  /** A guess at the size of that participant's results, in the longer branch. */
  final int coordinatorResultBytes;

  TxnPlan(Clauses clauses, Placement placement) {
    int count = clauses.count();
    owners = new byte[count];
    positions = new byte[count];
    sections = new byte[count];
    TreeMap<Long, List<Integer>> byGroup = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      long group = placement.groupOf(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
      List<Integer> part = byGroup.computeIfAbsent(group, _ -> new ArrayList<>());
      positions[i] = (byte) part.size();
      sections[i] = (byte) clauses.section(i);
      part.add(i);
    }
    groups = new long[byGroup.size()];
    parts = new ByteBuffer[groups.length];
    for (int owner = 0; owner < groups.length; owner++) {
      Map.Entry<Long, List<Integer>> part = byGroup.pollFirstEntry();
      groups[owner] = part.getKey();
      parts[owner] = clauses.copy(part.getValue());
      for (int clause : part.getValue()) {
        owners[clause] = (byte) owner;
      }
    }
    coordinator = owners[0];
    int[] bytes = new int[Clauses.ELSE + 1];
    for (int i = 0; i < count; i++) {
      if (owners[i] == coordinator) {
        bytes[sections[i]] +=
            clauses.kind(i) == ClauseKind.GET ? FUSED_GET_BYTES : ResultCodes.NUMBER_BYTES;
      }
    }
    coordinatorResultBytes = 1 + Math.max(bytes[Clauses.THEN], bytes[Clauses.ELSE]);
  }

  /** The decision if the coordinator, whose vote is missing, has no objection. */
  TxnDecision propose(TxnDecision.Command command, ByteBuffer[] votes) {
    ByteBuffer assent = ByteBuffer.allocate(3 * TxnStep.VOTE_ROW_BYTES);
    while (assent.hasRemaining()) {
      assent.put((byte) ResultCodes.THEN_RAN).put((byte) 0).putInt(coordinatorResultBytes);
    }
    ByteBuffer[] all = votes.clone();
    all[coordinator] = assent;
    return decide(command, all);
  }

  /** Chooses the branch. The first clause that fails, among guards and that branch, aborts all. */
  TxnDecision decide(TxnDecision.Command command, ByteBuffer[] votes) {
    boolean holds = true;
    for (ByteBuffer vote : votes) {
      holds &= vote.get(0) == ResultCodes.THEN_RAN;
    }
    int status = holds ? ResultCodes.THEN_RAN : ResultCodes.ELSE_RAN;
    int branch = ResultCodes.branchOf(status);
    byte[] order = new byte[owners.length];
    int operations = 0;
    for (int i = 0; i < owners.length; i++) {
      ByteBuffer vote = votes[owners[i]];
      int row = sections[i] * TxnStep.VOTE_ROW_BYTES;
      boolean fails = ResultCodes.isAbort(vote.get(row)) && vote.get(row + 1) == positions[i];
      if (fails && (sections[i] == Clauses.IF || sections[i] == branch)) {
        return new TxnDecision(command, vote.get(row), i, 2, groups, new byte[0]);
      }
      if (sections[i] == branch) {
        order[operations++] = owners[i];
      }
    }
    int resultBytes = 1;
    for (ByteBuffer vote : votes) {
      resultBytes += vote.getInt(branch * TxnStep.VOTE_ROW_BYTES + 2) - 1;
    }
    return new TxnDecision(
        command, status, 0, resultBytes, groups, Arrays.copyOf(order, operations));
  }
}
