package io.apexkv.sim.feature.crosspartition;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The check of COUNT_ALL, while transactions move keys between partitions without a pause. No key
 * is added, and old ones may expire, so a count never rises. No client may starve either.
 */
final class MovingKeys extends Oracle {
  static final String NAME = "one-moment";

  private static final int WRITERS = 4;
  private static final int COUNTERS = 3;
  private static final int COUNTS = 4;

  private final RunContext context;
  private final List<HotKeyClient> writers = new ArrayList<>();
  private int counting = COUNTERS;

  MovingKeys(RunContext context) {
    super(NAME);
    this.context = context;
    for (int i = 0; i < WRITERS; i++) {
      List<String> keys = SpreadKeys.of(context.plan().cluster(), i, List.of(i + "<", i + ">"));
      Transaction move = new Transaction().ifPresent(keys.get(0));
      move.delete(keys.get(0)).put(keys.get(1), "");
      move.otherwise().delete(keys.get(1)).put(keys.get(0), "");
      Transaction each = i == 0 ? new Transaction().put(keys.get(0), "") : move;
      writers.add(new HotKeyClient(context.world(), context.endpoint(i), each, () -> {}));
    }
  }

  void run() {
    writers.forEach(HotKeyClient::start);
    ReadProgress.awaitRound(context, writers); // it creates the keys
    for (int i = 0; i < COUNTERS; i++) {
      count(new AdministratorLink(context.world()), COUNTS, Long.MAX_VALUE);
    }
    ReadProgress.awaitRound(context, writers);
    context.await(
        CrossPartitionFeature.TIMEOUT_NANOS,
        CrossPartitionFeature.STEP_NANOS,
        () -> counting == 0 ? null : new Violation(HotKeys.NAME, "writers starve COUNT_ALL"));
    ReadProgress.stop(context, writers);
  }

  private void count(AdministratorLink link, int left, long before) {
    if (left == 0) {
      counting--;
      return;
    }
    link.askUntil(
        ClientCommand.COUNT_ALL,
        ByteBuffer.allocate(0),
        answer -> ClientFrame.command(answer, 0) == ClientAnswer.INDEX,
        answer -> {
          long keys = answer.getLong(ClientFrame.HEADER_BYTES);
          if (keys > before && context.isOn(NAME)) {
            throw violation(
                "COUNT_ALL rose from " + before + " to " + keys + " while keys only moved");
          }
          count(link, left - 1, keys);
        });
  }
}
