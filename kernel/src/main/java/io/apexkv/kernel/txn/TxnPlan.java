package io.apexkv.kernel.txn;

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

  /** The participants, ascending. Arrays "by participant" have this order. */
  final long[] groups;

  /** By participant: its clauses. */
  final ByteBuffer[] parts;

  // By clause: its participant, its position in that part, and its section.
  private final byte[] owners;
  private final byte[] positions;
  private final byte[] sections;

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
      parts[owner] = copy(clauses, part.getValue());
      for (int clause : part.getValue()) {
        owners[clause] = (byte) owner;
      }
    }
  }

  static ByteBuffer copy(Clauses clauses, List<Integer> chosen) {
    int bytes = 0;
    for (int clause : chosen) {
      bytes += bytesOf(clauses, clause);
    }
    ByteBuffer part = ByteBuffer.allocate(bytes);
    for (int clause : chosen) {
      part.put(
          clauses
              .buffer()
              .slice(clauses.keyOffset(clause) - Integer.BYTES, bytesOf(clauses, clause)));
    }
    return part;
  }

  private static int bytesOf(Clauses clauses, int clause) {
    return Clauses.FIXED_BYTES + clauses.keyLength(clause) + clauses.valueLength(clause);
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
