package io.apexkv.server.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.kernel.FileId;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads through Linux AIO return the right bytes, and leave every failure to the blocking path. */
final class BatchedReadsTest {
  private static final int BLOCK = 4096;
  private static final int BLOCKS = 32;
  private static final FileId TABLE = new FileId(FileId.Kind.TABLE, 1);

  @Test
  @Timeout(60)
  void onlyCompleteReadsSucceed(@TempDir Path directory) throws Exception {
    ByteBuffer contents = ByteBuffer.allocate(BLOCKS * BLOCK);
    for (int at = 0; at < contents.capacity(); at += Long.BYTES) {
      contents.putLong(at, at);
    }
    Files.write(directory.resolve(FileNames.of(TABLE)), contents.array());
    TableFileCache tables =
        new TableFileCache(directory, DiskMode.of(directory), DiskMode.Opener.SYSTEM, 2);
    tables.release(tables.acquire(TABLE));
    BlockingQueue<DiskOperation> completed = new LinkedBlockingQueue<>();
    BlockingQueue<DiskOperation> refused = new LinkedBlockingQueue<>();
    BatchedReads reads = new BatchedReads(tables, BLOCKS, completed::add, refused::add, () -> {});
    Thread thread = Thread.ofPlatform().daemon().start(reads);
    try {
      DiskOperation pastTheEnd = read(BLOCKS);
      while (!reads.offer(pastTheEnd)) {
        assumeTrue(thread.isAlive(), "this system has no AIO");
        thread.join(1);
      }
      assertSame(pastTheEnd, refused.take());

      for (int round = 0; round < 3; round++) {
        for (int block = 0; block < BLOCKS; block++) {
          reads.offer(read(block));
        }
        for (int block = 0; block < BLOCKS; block++) {
          DiskOperation read = completed.take();
          assertEquals(
              contents.slice((int) read.at, BLOCK),
              Objects.requireNonNull(read.buffer).slice(BLOCK, read.transferred));
        }
      }

      tables.invalidate(TABLE);
      DiskOperation deleted = read(0);
      reads.offer(deleted);
      assertSame(deleted, refused.take());
    } finally {
      thread.interrupt();
      thread.join();
      tables.invalidateAll();
    }
  }

  private static DiskOperation read(long block) {
    DiskOperation read = new DiskOperation();
    read.ask(DiskOperation.Kind.READ, block, TABLE, block * BLOCK);
    read.range(DirectMemory.allocate(2 * BLOCK), BLOCK, BLOCK);
    return read;
  }
}
