package io.apexkv.sim.feature.scans;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.AtomicPage;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.world.AdministratorLink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Runs atomic scans beside a writer. That sends one transaction at a time, so the keys go through a
 * known sequence of states. Each hash tag has a counter, so that a repeated write has no effect.
 */
final class AtomicScanClient extends SimClient {
  private static final String PREFIX = "atomic:";
  private static final int TAGS = 6;
  private static final int KEYS_PER_TAG = 4;
  private static final long SCAN_THINK_NANOS = 40_000_000;
  private static final long WRITE_THINK_NANOS = 4_000_000;

  /** The first scan that showed no moment. */
  @Nullable String anomaly;

  private final Prng prng;
  private final Placement placement;
  private final CoreDriver writer;
  private final CoreDriver reader;
  private final AdministratorLink link;

  /** The states since the start of the current scan. The last may be still in flight. */
  private final List<TreeMap<String, String>> states = new ArrayList<>(List.of(new TreeMap<>()));

  private final NavigableMap<byte[], KeyValue> items = AtomicPage.newMap();
  private long writes;
  private boolean isWriting;

  // The current scan.
  private String prefix = PREFIX;
  private boolean wantsValues;

  /** 0: the Java client asks for whole pages. Otherwise random nodes forward the requests. */
  private int pageKeys;

  AtomicScanClient(RunContext context) {
    super(context.world());
    prng = Planner.section(context.plan(), AtomicScanFeature.SECTION + 1);
    placement = context.plan().cluster().placement();
    writer = CoreDriver.withoutSessions(world, context.endpoint(0));
    reader = CoreDriver.withoutSessions(world, context.endpoint(1));
    link = new AdministratorLink(world);
  }

  @Override
  public void start() {
    later(1, this::write);
    later(1, this::scan);
  }

  private void write() {
    TreeMap<String, String> next = new TreeMap<>(states.getLast());
    Transaction transaction = new Transaction();
    int first = (int) prng.below(TAGS);
    boolean isAcross = world.newestMap().policy().crossPartitionTransactions() && prng.chance(1, 2);
    String value = Long.toString(++writes);
    for (int tag = first; tag <= first + (isAcross ? 1 : 0); tag++) {
      String counter = counter(tag);
      String old = next.put(counter, value);
      Transaction _ =
          old == null ? transaction.ifAbsent(counter) : transaction.ifValue(counter, old);
    }
    for (int tag = first; tag <= first + (isAcross ? 1 : 0); tag++) {
      transaction.put(counter(tag), value);
      for (int i = 0; i < 2; i++) {
        String key = counter(tag) + prng.below(KEYS_PER_TAG);
        boolean deletes = prng.chance(1, 2);
        next.compute(key, (_, _) -> deletes ? null : value);
        Transaction _ = deletes ? transaction.delete(key) : transaction.put(key, value);
      }
    }
    states.add(next);
    isWriting = true;
    repeat(transaction);
  }

  private static String counter(int tag) {
    return PREFIX + "{" + tag % TAGS + "}";
  }

  private void repeat(Transaction transaction) {
    submit(
        writer,
        ClientRequest.transact(transaction),
        outcome -> {
          isWriting = !(outcome instanceof TransactionResult);
          long meanNanos = isWriting ? SCAN_THINK_NANOS : WRITE_THINK_NANOS;
          later(thinkNanos(prng, meanNanos), isWriting ? () -> repeat(transaction) : this::write);
        });
  }

  private void scan() {
    states.subList(0, states.size() - (isWriting ? 2 : 1)).clear();
    items.clear();
    prefix = prng.chance(1, 4) ? counter((int) prng.below(TAGS)) : PREFIX;
    wantsValues = prng.chance(3, 4);
    pageKeys = (int) prng.below(4);
    ask(new byte[0]);
  }

  /** A scan whose request has failed may resume at any node. */
  private void ask(byte[] continuation) {
    Runnable retry = () -> think(prng.chance(1, 8) ? this::scan : () -> ask(continuation));
    Scan scan = wantsValues ? Scan.prefix(prefix) : Scan.prefix(prefix).keysOnly();
    if (pageKeys == 0) {
      submit(
          reader,
          ClientRequest.scanAtomic(scan, placement, continuation),
          outcome ->
              later(1, outcome instanceof Outcome.Value page ? () -> take(page.bytes()) : retry));
      return;
    }
    long group =
        continuation.length == 0
            ? scan.groups(placement).getFirst()
            : ByteBuffer.wrap(continuation).getLong();
    ByteBuffer payload = ByteBuffer.allocate(64 + continuation.length).putLong(group);
    payload.put((byte) (ScanRange.ATOMIC | (wantsValues ? ScanRange.VALUES : 0))).putInt(pageKeys);
    payload.putInt(prefix.length()).put(prefix.getBytes(UTF_8)).putInt(0).putInt(0);
    link.askOnce(
        1 + (int) prng.below(world.size()),
        ClientCommand.SCAN,
        payload.putInt(continuation.length).put(continuation).flip(),
        answer -> {
          if (answer == null || ClientFrame.command(answer, 0) != ClientAnswer.PAGE) {
            retry.run();
          } else if (!isStopped()) {
            byte[] page = new byte[ClientFrame.payloadBytes(answer, 0)];
            answer.get(ClientFrame.HEADER_BYTES, page);
            take(page);
          }
        });
  }

  private void take(byte[] answer) {
    AtomicPage page = Objects.requireNonNull(AtomicPage.decode(answer));
    page.applyTo(items);
    if (page.restarts()) {
      world.mark(AtomicScanFeature.RESTARTED);
    }
    if (!page.isLast()) {
      ask(page.continuation());
      return;
    }
    List<String> seen = items.values().stream().map(KeyValue::toString).toList();
    boolean mayBeTorn = world.traced(Trace.REFOUNDED) > 0;
    if (anomaly == null && !mayBeTorn && states.stream().map(this::shown).noneMatch(seen::equals)) {
      anomaly =
          "an atomic scan shows "
              + seen
              + ", which never held during the "
              + (states.size() - 1)
              + " writes up to "
              + shown(states.getLast());
    }
    if (states.size() > 2) {
      world.mark(AtomicScanFeature.OVERTAKEN);
    }
    think(this::scan);
  }

  private List<String> shown(Map<String, String> state) {
    return state.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> wantsValues ? key + " = " + state.get(key) : key)
        .toList();
  }

  private void think(Runnable action) {
    later(thinkNanos(prng, SCAN_THINK_NANOS), action);
  }
}
