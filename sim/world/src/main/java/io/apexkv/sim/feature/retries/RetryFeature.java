package io.apexkv.sim.feature.retries;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;

/**
 * Part of the check {@code exactly-once}: all attempts of a session's command get the same result.
 * It observes the nodes, so it covers every kind of command, and answers that no client receives.
 */
public final class RetryFeature implements Feature, WorldObserver {
  private static final String NAME = "exactly-once";
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** A command's group, session and number. */
  private static final int IDENTITY_BYTES = 3 * Long.BYTES;

  private static final int OPERATION = PAYLOAD + IDENTITY_BYTES + Long.BYTES;

  public static final FeatureKind KIND = new FeatureKind(Needs.NOTHING, RetryFeature::new, NAME);

  private final RunContext context;

  /** By the hash of a command: the hash of its first result. */
  private final LongLongMap results = new LongLongMap(0);

  private RetryFeature(RunContext context) {
    this.context = context;
    context.world().observe(this);
  }

  @Override
  public void answered(SimNode node, ByteBuffer request, ByteBuffer answer) {
    int code = ClientFrame.command(answer, 0);
    if (ClientFrame.command(request, 0) != ClientCommand.COMMAND
        || code == ClientAnswer.ERROR
        || code == ClientAnswer.REDIRECT) {
      return;
    }
    // The retry of an MVCC transaction may lack the pages of its reads.
    int bytes =
        request.get(OPERATION) == ClientCommand.HISTORY_WRITE
            ? RevisionAnswer.MARKS_AT
            : answer.limit() - PAYLOAD;
    long result = Bytes.hash64(answer, PAYLOAD, bytes, code);
    long first = results.put(Bytes.hash64(request, PAYLOAD, IDENTITY_BYTES, 0), result);
    if (first != 0
        && first != result
        && context.isOn(NAME)
        && !context.oracles().mayHaveLostWrites()) {
      throw new Violation(
          NAME,
          "node "
              + node.id()
              + " gives another result to the retry of command "
              + request.getLong(PAYLOAD + 2 * Long.BYTES)
              + " of session "
              + request.getLong(PAYLOAD + Long.BYTES)
              + ", with operation 0x"
              + Integer.toHexString(request.get(OPERATION)));
    }
  }
}
