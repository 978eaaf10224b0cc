package io.apexkv.sim.feature.revisions;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.sim.feature.RunContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks that plain scans skip the range reserved for MVCC, using one key on each side of it. */
final class ReservedRangeScanner extends MvccSimClient {
  private static final long THINK_NANOS = 200 * MILLI;
  private static final String PREFIX = "\377\377";

  private final List<String> keys = List.of(keyOfGroup(PREFIX + "A"), keyOfGroup(PREFIX + "z"));
  private int stored;

  ReservedRangeScanner(RunContext context, List<MvccChecker> checkers, int number) {
    super(context, checkers, number, false);
  }

  private String keyOfGroup(String stem) {
    Placement placement = context.plan().cluster().placement();
    return Stream.iterate(0, number -> number + 1)
        .map(number -> stem + number)
        .filter(
            key ->
                placement.groupOf(ByteBuffer.wrap(ModelVersion.bytes(key)), 0, key.length())
                    == RevisionKeys.GROUP)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void start() {
    think(THINK_NANOS, stored < keys.size() ? this::store : this::scan);
  }

  @Override
  public void deleteAll() {
    keys.forEach(key -> submit(core, ClientRequest.delete(ModelVersion.bytes(key)), _ -> {}));
  }

  private void store() {
    submit(
        core,
        ClientRequest.put(ModelVersion.bytes(keys.get(stored)), new byte[1]),
        outcome -> {
          stored += outcome instanceof Outcome.Done ? 1 : 0;
          start();
        });
  }

  private void scan() {
    Scan scan = Scan.prefix(ModelVersion.bytes(PREFIX)).limit(1 + prng.below(3));
    boolean isBackwards = prng.chance(1, 2);
    read(
        isBackwards ? scan.backwards() : scan,
        isBackwards ? keys.reversed() : keys,
        new ArrayList<>());
  }

  private void read(Scan scan, List<String> expected, List<String> found) {
    submit(
        core,
        ClientRequest.scan(RevisionKeys.GROUP, scan),
        outcome -> {
          if (outcome instanceof Page page) {
            page.items().forEach(item -> found.add(ModelVersion.text(item.key())));
            if (!page.isLast() && found.size() <= expected.size()) {
              read(scan.after(page).orElseThrow(), expected, found);
              return;
            }
            MvccCheck.PAST_READS.require(
                context,
                found.equals(expected),
                () ->
                    "a scan across the reserved keys finds "
                        + found.size()
                        + " keys, not the ordinary two");
          }
          start();
        });
  }
}
