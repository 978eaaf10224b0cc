package io.apexkv.sim.feature.cost;

import io.apexkv.sim.world.World;
import java.util.function.Consumer;

/** Repeats a request in the background, one at a time, and records its longest latency. */
final class RequestLoop {

  private final World world;
  private final long pauseNanos;
  private final Consumer<Runnable> request;
  private boolean isStopped;
  private boolean isInFlight;
  private long longestNanos;

  /**
   * @param request sends one request, and runs its argument when the answer has arrived
   */
  RequestLoop(World world, long pauseNanos, Consumer<Runnable> request) {
    this.world = world;
    this.pauseNanos = pauseNanos;
    this.request = request;
    send();
  }

  private void send() {
    if (isStopped) {
      return;
    }
    long sentNanos = world.nowNanos();
    isInFlight = true;
    request.accept(
        () -> {
          isInFlight = false;
          longestNanos = Math.max(longestNanos, world.nowNanos() - sentNanos);
          world.after(pauseNanos, this::send);
        });
  }

  /** Waits for the last answer, and returns the longest latency. */
  long stop() {
    isStopped = true;
    ProbeClient.await(world, () -> !isInFlight);
    return longestNanos;
  }
}
