package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/**
 * A transaction's clauses, split by partition, and further into {@linkplain Slicer slices}. It
 * combines the votes as one partition would.
 */
final class TxnPlan {

  /** What a fused commit allows for the result of a GET. A longer one costs another commit. */
  private static final int FUSED_GET_BYTES = 4096;

  /** The participants' groups, ascending. Arrays "by participant" have this order. */
  final long[] groups;

  /** By participant: its clauses. */
  final ByteBuffer[] parts;

  // By clause: its participant, its position in that part, and its section.
  private final short[] owners;
  private final short[] positions;
  private final byte[] sections;

  /** The number of different groups. */
  final int partitions;

  /** The first slice of the group that has the first key. */
  final int coordinator;

  /** A guess at the size of that participant's results, in the longer branch. */
  final int coordinatorResultBytes;

  private final @Nullable Slicer slicer;

  /** The slicer's {@linkplain Slicer#heavy heavy} clauses, and those that were found since. */
  private final BitSet heavy;

  /**
   * @param slicer null if each partition must be one participant
   */
  TxnPlan(Clauses clauses, Placement placement, @Nullable Slicer slicer) {
    this.slicer = slicer;
    heavy = slicer == null ? new BitSet() : (BitSet) slicer.heavy().clone();
    int count = clauses.count();
    owners = new short[count];
    positions = new short[count];
    sections = new byte[count];
    TreeMap<Long, List<Integer>> byGroup = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      sections[i] = (byte) clauses.section(i);
      byGroup.computeIfAbsent(clauses.groupOf(i, placement), _ -> new ArrayList<>()).add(i);
    }
    partitions = byGroup.size();
    List<List<Integer>> slices = new ArrayList<>();
    byGroup.forEach(
        (group, part) ->
            slices.addAll(
                slicer == null || clauses.hasLeaseGuard()
                    ? List.of(part)
                    : slicer.cut(clauses, group, part)));
    groups = new long[slices.size()];
    parts = new ByteBuffer[groups.length];
    for (int owner = 0; owner < groups.length; owner++) {
      List<Integer> slice = slices.get(owner);
      groups[owner] = clauses.groupOf(slice.getFirst(), placement);
      parts[owner] = clauses.copy(slice);
      for (int position = 0; position < slice.size(); position++) {
        owners[slice.get(position)] = (short) owner;
        positions[slice.get(position)] = (short) position;
      }
    }
    coordinator = owners[0] - slice(owners[0]);
    int[] bytes = new int[Clauses.ELSE + 1];
    for (int i = 0; i < count; i++) {
      if (owners[i] == coordinator) {
        bytes[sections[i]] +=
            clauses.kind(i) == ClauseKind.GET ? FUSED_GET_BYTES : ResultCodes.NUMBER_BYTES;
      }
    }
    coordinatorResultBytes = 1 + Math.max(bytes[Clauses.THEN], bytes[Clauses.ELSE]);
  }

  /** Notes that a participant is too large. Returns whether {@link #refined} may cure that. */
  boolean markHeavy(int participant) {
    ByteBuffer part = parts[participant];
    List<ByteBuffer> keys = KeySet.of(ClientCommand.TXN, part, 0, part.capacity()).keys();
    if (slicer == null || Collections.frequency(keys, keys.getFirst()) == keys.size()) {
      return false;
    }
    for (int i = 0; i < owners.length; i++) {
      if (owners[i] == participant) {
        heavy.set(i);
      }
    }
    return !heavy.equals(slicer.heavy());
  }

  /** The plan that divides the participants which were too large; null if there are none. */
  @Nullable
  TxnPlan refined() {
    if (slicer == null || heavy.equals(slicer.heavy())) {
      return null;
    }
    int bytes = 0;
    for (ByteBuffer part : parts) {
      bytes += part.capacity();
    }
    ByteBuffer text = ByteBuffer.allocate(bytes);
    int[] ends = new int[parts.length];
    for (short owner : owners) {
      int start = ends[owner];
      ends[owner] = Clauses.after(parts[owner], start);
      text.put(parts[owner].slice(start, ends[owner] - start));
    }
    Clauses clauses = new Clauses();
    String problem = clauses.parse(text, 0, bytes, Integer.MAX_VALUE);
    Check.that(problem == null, "the parts of a plan make its transaction");
    return new TxnPlan(clauses, slicer.config().placement(), new Slicer(slicer.config(), heavy));
  }

  int clauses() {
    return owners.length;
  }

  /** The number of a participant's slice within its group. */
  int slice(int participant) {
    return TxnDecision.sliceOf(groups, participant);
  }

  /** The first participant of the next group; after the last group, their count. */
  int nextPartition(int participant) {
    int next = participant + 1;
    while (next < groups.length && groups[next] == groups[participant]) {
      next++;
    }
    return next;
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
    short[] order = new short[owners.length];
    int operations = 0;
    for (int i = 0; i < owners.length; i++) {
      ByteBuffer vote = votes[owners[i]];
      int row = sections[i] * TxnStep.VOTE_ROW_BYTES;
      int failed = clauses() > Clauses.MOST ? vote.getInt(row + 2) : vote.get(row + 1);
      boolean fails = ResultCodes.isAbort(vote.get(row)) && failed == positions[i];
      if (fails && (sections[i] == Clauses.IF || sections[i] == branch)) {
        return new TxnDecision(command, vote.get(row), i, 2, groups, new short[0]);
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
