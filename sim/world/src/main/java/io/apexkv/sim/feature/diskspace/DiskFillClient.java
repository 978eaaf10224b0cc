package io.apexkv.sim.feature.diskspace;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.feature.ForeignFiles;
import io.apexkv.sim.feature.RunContext;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Fills the disks with values until a write fails, deletes them, and writes one more. */
final class DiskFillClient extends SimClient {
  private static final int CONCURRENCY = 4;
  private static final long PAUSE_NANOS = 50_000_000;

  private final RunContext context;
  private final CoreDriver core;
  private final byte[] value;
  private final @Nullable String keyspace;
  private final boolean hasLongKeys;
  private int keys;
  private int deleted;
  private boolean isRefused;

  /** The number of requests that are being retried until they succeed. */
  private int outstanding;

  private String lastFailure = "none";

  /**
   * @param keyspace a quorum keyspace, or null for the default keyspace
   * @param hasLongKeys whether it writes many long keys with small values, not a few large values
   */
  DiskFillClient(RunContext context, @Nullable String keyspace, boolean hasLongKeys) {
    super(context.world());
    this.context = context;
    this.keyspace = keyspace;
    this.hasLongKeys = hasLongKeys;
    core = CoreDriver.withoutSessions(world, world.plan().workload().clients());
    value = new byte[world.plan().cluster().limits().maxValueBytes() / (hasLongKeys ? 4 : 1)];
  }

  @Override
  public void start() {}

  /** Starts writing values, up to {@code maxBytes} in total. */
  void fill(long maxBytes) {
    for (int i = 0; i < CONCURRENCY; i++) {
      storeNext(maxBytes);
    }
  }

  private void storeNext(long maxBytes) {
    if (!isRefused && (long) keys * value.length < maxBytes) {
      submit(
          core,
          put(key(keys++)),
          outcome -> {
            isRefused |= !isServed(outcome);
            storeNext(maxBytes);
          });
    }
  }

  /** Starts deleting the written keys. */
  void empty() {
    for (int i = 0; i < CONCURRENCY; i++) {
      deleteNext();
    }
  }

  private void deleteNext() {
    if (deleted < keys) {
      int number = deleted++;
      retry(() -> delete(key(number)), DiskFillClient::isServed, this::deleteNext);
    }
  }

  /** Begins to store one value. */
  void storeOne() {
    retry(() -> put(key(0)), outcome -> isServed(outcome) || lacksSharedMemory(outcome), () -> {});
  }

  private boolean lacksSharedMemory(Outcome outcome) {
    return outcome instanceof Outcome.Failed failed && context.lacksSharedMemory(failed.message());
  }

  /** The last failure, if a request is still outstanding; else null. */
  @Nullable
  String refusal() {
    return outstanding == 0 ? null : lastFailure;
  }

  private void retry(Supplier<ClientRequest> request, Predicate<Outcome> isFinal, Runnable then) {
    outstanding++;
    submit(
        core,
        request.get(),
        outcome -> {
          if (isFinal.test(outcome)) {
            outstanding--;
            then.run();
            return;
          }
          lastFailure = outcome.toString();
          world.after(
              PAUSE_NANOS,
              () -> {
                outstanding--;
                retry(request, isFinal, then);
              });
        });
  }

  private static boolean isServed(Outcome outcome) {
    return !(outcome instanceof Outcome.Failed || outcome instanceof Outcome.Unknown);
  }

  private ClientRequest put(byte[] key) {
    return keyspace == null
        ? ClientRequest.put(key, value)
        : ClientRequest.putIn(keyspace, key, value);
  }

  private ClientRequest delete(byte[] key) {
    return keyspace == null ? ClientRequest.delete(key) : ClientRequest.deleteIn(keyspace, key);
  }

  /** The keys that are not deleted yet. */
  int remainingKeys() {
    return keys - deleted;
  }

  private byte[] key(int number) {
    return (hasLongKeys ? ForeignFiles.longKey(number) : "filler" + number)
        .getBytes(StandardCharsets.US_ASCII);
  }
}
