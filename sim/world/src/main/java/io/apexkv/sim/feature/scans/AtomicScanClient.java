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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Runs atomic scans beside a writer. That sends one transaction at a time, so the keys go through a
 * known sequence of states. Each hash tag has a counter, so that a repeated write has no effect.
 * Other keys may have a TTL.
 */
final class AtomicScanClient extends SimClient {
  private static final String PREFIX = "atomic:";
  private static final int TAGS = 6;
  private static final int KEYS_PER_TAG = 4;
  private static final long SCAN_THINK_NANOS = 40_000_000;
  private static final long WRITE_THINK_NANOS = 4_000_000;

  /** One transaction of the writer. Its times are true times. */
  private final class Write {
    final String value = Long.toString(++writes);
    final long ttlMillis = prng.chance(1, 2) ? 1 + prng.below(1L << prng.below(7)) : 0;
    final boolean isAcross =
        world.newestMap().policy().crossPartitionTransactions() && prng.chance(1, 2);
    final long invokedNanos = nowNanos();
    final long elections = world.traced(Trace.LEADER);
    long answeredNanos = Long.MAX_VALUE;

    /** The last write of each key after this one. */
    final TreeMap<String, Write> keys = new TreeMap<>();

    /** Log time is rounded to milliseconds, and runs within a fifth of true time. */
    boolean mayHaveExpired() {
      return ttlMillis > 0 && nowNanos() - invokedNanos >= (ttlMillis - 1) * 800_000;
    }

    /** Log time may stand still between two leaders. */
    boolean hadExpiredAt(long nanos) {
      return ttlMillis > 0
          && nanos - answeredNanos > (ttlMillis + 1) * 1_200_000
          && elections == world.traced(Trace.LEADER);
    }

    @Override
    public String toString() {
      return value + (ttlMillis == 0 ? "" : " for " + ttlMillis + " ms");
    }
  }

  /** The first scan that showed no moment. */
  @Nullable String anomaly;

  private final Prng prng;
  private final Placement placement;
  private final CoreDriver writer;
  private final CoreDriver reader;
  private final AdministratorLink link;

  /** The writes whose state the current scan may show. The last may be still in flight. */
  private final List<Write> states = new ArrayList<>();

  private final NavigableMap<byte[], KeyValue> items = AtomicPage.newMap();
  private long writes;
  private boolean isWriting;

  // The current scan.
  private String prefix = PREFIX;
  private long beganNanos;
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
    states.add(new Write());
  }

  @Override
  public void start() {
    later(1, this::write);
    later(1, this::scan);
  }

  private void write() {
    Write write = new Write();
    write.keys.putAll(states.getLast().keys);
    Transaction transaction = new Transaction();
    int first = (int) prng.below(TAGS);
    int last = first + (write.isAcross ? 1 : 0);
    for (int tag = first; tag <= last; tag++) {
      String counter = counter(tag);
      Write old = write.keys.put(counter, write);
      Transaction _ =
          old == null ? transaction.ifAbsent(counter) : transaction.ifValue(counter, old.value);
    }
    for (int tag = first; tag <= last; tag++) {
      transaction.put(counter(tag), write.value);
      boolean expiresAll = write.ttlMillis > 0 && prng.chance(1, 2);
      for (int i = 0; i < (expiresAll ? KEYS_PER_TAG : 2); i++) {
        String key = counter(tag) + (expiresAll ? i : prng.below(KEYS_PER_TAG));
        boolean deletes = !expiresAll && prng.chance(1, 2);
        write.keys.compute(key, (_, _) -> deletes ? null : write);
        if (deletes) {
          transaction.delete(key);
        } else if (write.ttlMillis == 0) {
          transaction.put(key, write.value);
        } else {
          transaction.put(key, write.value, Duration.ofMillis(write.ttlMillis));
        }
      }
    }
    states.add(write);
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
          states.getLast().answeredNanos = isWriting ? Long.MAX_VALUE : nowNanos();
          long meanNanos = isWriting ? SCAN_THINK_NANOS : WRITE_THINK_NANOS;
          later(thinkNanos(prng, meanNanos), isWriting ? () -> repeat(transaction) : this::write);
        });
  }

  private void scan() {
    states.subList(0, states.size() - (isWriting ? 2 : 1)).clear();
    items.clear();
    beganNanos = nowNanos();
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
    TreeMap<String, KeyValue> seen = new TreeMap<>();
    items.values().forEach(item -> seen.put(item.keyText(), item));
    boolean mayBeTorn = world.traced(Trace.REFOUNDED) > 0;
    if (anomaly == null && !mayBeTorn && states.stream().noneMatch(state -> shows(seen, state))) {
      anomaly =
          "an atomic scan shows "
              + seen.values()
              + ", which never held during the "
              + (states.size() - 1)
              + " writes up to "
              + states.getLast().keys;
    }
    if (states.size() > 2) {
      world.mark(AtomicScanFeature.OVERTAKEN);
    }
    think(this::scan);
  }

  /** The keys of one log entry expire together. */
  private boolean shows(Map<String, KeyValue> seen, Write state) {
    long earliestNanos = Math.max(beganNanos, state.invokedNanos);
    Map<String, Boolean> isPresentByValue = new TreeMap<>();
    int matches = 0;
    for (String key : state.keys.subMap(prefix, prefix + Character.MAX_VALUE).keySet()) {
      Write write = Objects.requireNonNull(state.keys.get(key));
      KeyValue item = seen.get(key);
      boolean isPresent = item != null;
      boolean fits =
          key.endsWith("}")
              ? isPresent
              : (isPresent ? !write.hadExpiredAt(earliestNanos) : write.mayHaveExpired())
                  && (write.isAcross
                      || isPresentByValue.computeIfAbsent(write.value, _ -> isPresent)
                          == isPresent);
      if (!fits || (item != null && wantsValues && !item.text().equals(write.value))) {
        return false;
      }
      matches += isPresent ? 1 : 0;
    }
    return matches == seen.size();
  }

  private long nowNanos() {
    return world.calendar().latestNanos();
  }

  private void think(Runnable action) {
    later(thinkNanos(prng, SCAN_THINK_NANOS), action);
  }
}
