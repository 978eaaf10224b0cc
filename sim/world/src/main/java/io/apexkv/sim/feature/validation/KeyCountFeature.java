package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Part of the check {@code reports}: in a quiet group, COUNT_KEYS equals the number of keys that a
 * scan returns. The count is maintained incrementally, so an error from any earlier time shows.
 */
public final class KeyCountFeature implements Feature {
  private static final String NAME = "reports";

  public static final FeatureKind KIND =
      new FeatureKind(
          Needs.clients(ExtraWorkload.UNCOMMON_REQUESTS).and(Needs.HISTORY.or(Needs.TRANSACTIONS)),
          KeyCountFeature::new,
          NAME);

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final long UNKNOWN = -1;

  /** The count includes expired keys until they are removed, so only a lasting difference fails. */
  private static final int ATTEMPTS = 5;

  private static final long PAUSE_NANOS = 500_000_000;

  private final RunContext context;
  private final World world;
  private boolean isQuiet;

  private KeyCountFeature(RunContext context) {
    this.context = context;
    world = context.world();
  }

  /** Beside MVCC items, a node maintains its count only after a client has asked for it. */
  @Override
  public void prepare() {
    if (Needs.HISTORY.test(context.plan())) {
      poll(new AdministratorLink(world), 1);
    }
  }

  private void poll(AdministratorLink link, int node) {
    if (!isQuiet) {
      ByteBuffer group = ByteBuffer.allocate(Long.BYTES).putLong(0, RevisionKeys.GROUP);
      link.askOnce(
          node,
          ClientCommand.COUNT_KEYS,
          group,
          _ -> world.after(PAUSE_NANOS / 4, () -> poll(link, 1 + node % world.size())));
    }
  }

  /** Runs before the history keyspaces are dropped. */
  @Override
  public void steady() {
    isQuiet = true;
    List<SimNode> nodes = context.coreNodes();
    if (!context.isOn(NAME) || nodes.isEmpty()) {
      return;
    }
    BlockingClient client =
        new BlockingClient(world, nodes.getFirst().id(), ValidationFeature.TIMEOUT_NANOS);
    for (int group = 1; group <= context.plan().cluster().groups(); group++) {
      check(client, group);
    }
    client.close();
  }

  private void check(BlockingClient client, long group) {
    for (int attempt = 1; ; attempt++) {
      long counted = count(client, group);
      long scanned = scan(client, group);
      if (world.exempts(Exemption.UNCOUNTED_KEYS, counted == UNKNOWN || scanned == UNKNOWN)
          || counted == scanned) {
        return;
      }
      if (attempt >= ATTEMPTS && counted == count(client, group)) {
        throw new Violation(
            NAME, "group " + group + " counts " + counted + " keys, but a scan finds " + scanned);
      }
      world.runUntil(world.nowNanos() + PAUSE_NANOS);
    }
  }

  private static long count(BlockingClient client, long group) {
    ByteBuffer answer;
    do {
      answer = client.call(ClientCommand.COUNT_KEYS, Probe.encode(group)).orElse(null);
    } while (answer != null && ClientFrame.command(answer, 0) == ClientAnswer.NOT_FOUND);
    return answer != null && ClientFrame.command(answer, 0) == ClientAnswer.INDEX
        ? answer.getLong(PAYLOAD)
        : UNKNOWN;
  }

  private static long scan(BlockingClient client, long group) {
    long keys = 0;
    byte[] rest = {};
    do {
      ByteBuffer page =
          client.call(ClientCommand.SCAN, RawFrames.scan(group, 0, rest, new byte[0])).orElse(null);
      if (page == null || ClientFrame.command(page, 0) != ClientAnswer.PAGE) {
        return UNKNOWN;
      }
      int count = page.position(PAYLOAD + ScanRange.PAGE_HEAD_BYTES - Integer.BYTES).getInt();
      keys += count;
      for (int i = 0; i <= count; i++) { // the keys, and then the rest
        rest = new byte[page.getInt()];
        page.get(rest);
      }
    } while (rest.length > 0);
    return keys;
  }
}
