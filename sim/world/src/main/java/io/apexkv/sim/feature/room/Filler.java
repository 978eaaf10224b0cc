package io.apexkv.sim.feature.room;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Stores long values until one is refused, deletes them all, and stores one more. */
final class Filler extends SimClient {
  private static final int AT_ONCE = 4;
  private static final long PAUSE_NANOS = 50_000_000;

  private final CoreDriver core;
  private final byte[] value;
  private int keys;
  private int deleted;
  private boolean isRefused;

  /** Requests that are repeated until they are served. */
  private int owed;

  private String lastFailure = "none";

  Filler(World world) {
    super(world);
    core = CoreDriver.withoutSessions(world, world.plan().workload().clients());
    value = new byte[world.plan().cluster().limits().maxValueBytes()];
  }

  @Override
  public void start() {}

  /** Begins to store values, of so many bytes at most. */
  void fill(long mostBytes) {
    for (int i = 0; i < AT_ONCE; i++) {
      storeNext(mostBytes);
    }
  }

  private void storeNext(long mostBytes) {
    if (!isRefused && (long) keys * value.length < mostBytes) {
      submit(
          core,
          ClientRequest.put(key(keys++), value),
          outcome -> {
            isRefused |= !isServed(outcome);
            storeNext(mostBytes);
          });
    }
  }

  /** Begins to delete them. */
  void empty() {
    for (int i = 0; i < AT_ONCE; i++) {
      deleteNext();
    }
  }

  private void deleteNext() {
    if (deleted < keys) {
      int number = deleted++;
      insist(() -> ClientRequest.delete(key(number)), this::deleteNext);
    }
  }

  /** Begins to store one value. */
  void storeOne() {
    insist(() -> ClientRequest.put(key(0), value), () -> {});
  }

  /** What it was told last, while a request is still not served; else null. */
  @Nullable
  String refusal() {
    return owed == 0 ? null : lastFailure;
  }

  private void insist(Supplier<ClientRequest> request, Runnable then) {
    owed++;
    submit(
        core,
        request.get(),
        outcome -> {
          if (isServed(outcome)) {
            owed--;
            then.run();
            return;
          }
          lastFailure = outcome.toString();
          world.after(
              PAUSE_NANOS,
              () -> {
                owed--;
                insist(request, then);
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
