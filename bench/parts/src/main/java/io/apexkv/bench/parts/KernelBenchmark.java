package io.apexkv.bench.parts;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.WatchFrames;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;

/**
 * A request through three whole kernels on one thread, from the client's frame to the answer. It
 * measures all the logic of a cluster, without sockets and disks. 8-byte keys, 256-byte values, 256
 * requests under way.
 */
public class KernelBenchmark extends NanosPerOperation {

  private static final int BATCH = 256;
  private static final int KEYS = 4096;
  private static final int VALUE_BYTES = 256;
  private static final int KEY_AT = ClientFrame.HEADER_BYTES + 4;

  private final KernelTrio trio = new KernelTrio();
  private final ByteBuffer put = frame(ClientCommand.PUT, 4 + 8 + 4 + VALUE_BYTES);
  private final ByteBuffer get = frame(ClientCommand.GET, 4 + 8);
  private long key;
  private boolean isWatched;

  /** Writes every key, so that reads find what they ask for. */
  public KernelBenchmark() {
    put.putInt(KEY_AT + 8, VALUE_BYTES);
    for (int done = 0; done < KEYS; done += BATCH) {
      put();
    }
  }

  private static ByteBuffer frame(int command, int payloadBytes) {
    ByteBuffer frame = ByteBuffer.allocateDirect(ClientFrame.HEADER_BYTES + payloadBytes);
    ClientFrame.header(frame, 0, command, 0, 0, payloadBytes, 1);
    return frame.putInt(ClientFrame.HEADER_BYTES, 8);
  }

  /** PUTs: three logs, replication, commit, apply on three engines, answers. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public final long put() {
    return ask(put);
  }

  /** PUTs while somebody watches another key, so that all three kernels keep a history. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public final long putWhileWatched() {
    if (!isWatched) {
      isWatched = true;
      int payload = ClientFrame.HEADER_BYTES;
      ByteBuffer watch = ByteBuffer.allocate(payload + WatchFrames.KEY + 1);
      ClientFrame.header(
          watch, 0, ClientCommand.WATCH, ClientFrame.FLAG_REDIRECT, 0, WatchFrames.KEY + 1, 2);
      watch.putLong(payload + WatchFrames.GROUP, 1).putInt(payload + WatchFrames.KEY_LENGTH, 1);
      trio.request(watch.put(payload + WatchFrames.OPTIONS, (byte) WatchFrames.FROM_NOW));
      trio.await(trio.answers + 1);
    }
    return ask(put);
  }

  /** GETs by ReadIndex: one round for the batch, then the engine. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public final long get() {
    return ask(get);
  }

  private long ask(ByteBuffer frame) {
    long wanted = trio.answers + BATCH;
    for (int i = 0; i < BATCH; i++) {
      frame.putLong(KEY_AT, key++ % KEYS);
      trio.request(frame);
    }
    trio.await(wanted);
    return trio.answers;
  }
}
