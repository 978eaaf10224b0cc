package io.apexkv.kernel.watch;

import static org.junit.jupiter.api.Assertions.assertSame;

import io.apexkv.kernel.SpareMemory;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.wire.ChangeRow;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class ReadyWatchesTest implements GroupHistory.Clock {

  private final ReadyWatches turns = new ReadyWatches();
  private final GroupHistory history =
      new GroupHistory(
          1, new ChangeRing(new SpareMemory(new HeapMemory(64 << 10, 2), 2)), turns, this);

  @Override
  public long applied() {
    return 0;
  }

  @Override
  public long logTimeMillis() {
    return 0;
  }

  private WatchCursor watch(ByteBuffer key) {
    WatchCursor watch = history.watch(new WatchCursor.Reader(1, 1, false, 0), key, false, 0);
    watch.grant(100);
    return watch;
  }

  @Test
  void aWatchThatWasUpToDateDoesNotWaitBehindAllThatCatchUp() {
    ByteBuffer key = ByteBuffer.wrap(new byte[] {1});
    history.startRecording();
    WatchCursor live = watch(key);
    history.record(ChangeRow.PUT, key, 0, 1, key, 0, 1, null, null);
    live.read(ByteBuffer.allocate(100), 0, 100);
    WatchCursor late = watch(ByteBuffer.wrap(new byte[] {2}));
    watch(ByteBuffer.wrap(new byte[] {3}));
    history.record(ChangeRow.PUT, key, 0, 1, key, 0, 1, null, null);
    assertSame(live, turns.next());
    assertSame(late, turns.next(), "nor do those starve");
  }
}
