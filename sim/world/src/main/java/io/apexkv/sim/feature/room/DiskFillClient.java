package io.apexkv.sim.feature.room;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Fills the disks with large values until a write fails, deletes them, and writes one more. */
final class DiskFillClient extends SimClient {
  private static final int CONCURRENCY = 4;
  private static final long PAUSE_NANOS = 50_000_000;

  private final CoreDriver core;
  private final byte[] value;
  private int keys;
  private int deleted;
  private boolean isRefused;

  /** The number of requests that are being retried until they succeed. */
  private int outstanding;

  private String lastFailure = "none";

  DiskFillClient(World world) {
    super(world);
    core = CoreDriver.withoutSessions(world, world.plan().workload().clients());
    value = new byte[world.plan().cluster().limits().maxValueBytes()];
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
          ClientRequest.put(key(keys++), value),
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
      retry(() -> ClientRequest.delete(key(number)), this::deleteNext);
    }
  }

  /** Begins to store one value. */
  void storeOne() {
    retry(() -> ClientRequest.put(key(0), value), () -> {});
  }

  /** The last failure, if a request is still outstanding; else null. */
  @Nullable
  String refusal() {
    return outstanding == 0 ? null : lastFailure;
  }

  private void retry(Supplier<ClientRequest> request, Runnable then) {
    outstanding++;
    submit(
        core,
        request.get(),
        outcome -> {
          if (isServed(outcome)) {
            outstanding--;
            then.run();
            return;
          }
          lastFailure = outcome.toString();
          world.after(
              PAUSE_NANOS,
              () -> {
                outstanding--;
                retry(request, then);
              });
        });
  }

  private static boolean isServed(Outcome outcome) {
    return !(outcome instanceof Outcome.Failed || outcome instanceof Outcome.Unknown);
  }

  private static byte[] key(int number) {
    return ("filler" + number).getBytes(StandardCharsets.US_ASCII);
  }
}
