package io.apexkv.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReceiveBufferTest {

  private static final int BUFFERS = 80;

  private final BufferPool pool = new BufferPool((long) BUFFERS * BufferPool.BUFFER_BYTES);
  private final BufferPool.Holder holder = new BufferPool.Holder(() -> {});
  private final ReceiveBuffer received = new ReceiveBuffer(holder, pool);

  /** Bytes 0, 1, 2, ..., as many at a time as it likes. */
  private static final class Source implements ReadableByteChannel {

    private final SplittableRandom random;
    private long sent;

    Source(SplittableRandom random) {
      this.random = random;
    }

    @Override
    public int read(ByteBuffer into) {
      int count = into.remaining();
      if (random.nextInt(4) == 0) {
        count = random.nextBoolean() ? 0 : random.nextInt(count + 1);
      }
      for (int i = 0; i < count; i++) {
        into.put(byteAt(sent++));
      }
      return count;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }

  private static byte byteAt(long position) {
    return (byte) ((position * 0x9E3779B97F4A7C15L) >>> 56);
  }

  @Test
  void framesOfAnyLengthAreHandedOutWholeHoweverTheyCome() throws IOException {
    for (long seed = 0; seed < 30; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Source source = new Source(random);
      received.release();
      long consumed = 0;
      for (int frame = 0; frame < 100; frame++) {
        int length = 1 + random.nextInt(1 << random.nextInt(1, 22));
        while (received.size() < length) {
          assertEquals(ReceiveBuffer.Read.OPEN, received.read(source));
        }
        assertEquals(source.sent - consumed, received.size());
        ByteBuffer bytes = received.first(length);
        int offset = received.offset();
        for (int i = 0; i < length; i += 1 + random.nextInt(100)) {
          assertEquals(byteAt(consumed + i), bytes.get(offset + i));
        }
        assertEquals(byteAt(consumed + length - 1), bytes.get(offset + length - 1));
        received.consume(length);
        consumed += length;
      }
    }
    received.release();
    assertEquals(BUFFERS, takeAll().size(), "all buffers have come back");
  }

  @Test
  void theBytesMoveToBuffersOfAnotherPool() throws IOException {
    Source source = new Source(new SplittableRandom(1));
    while (received.size() < 200_000) {
      received.read(source);
    }
    received.consume(70_000);
    received.useBuffersOf(new BufferPool(1 << 20));
    assertEquals(BUFFERS, takeAll().size());
    assertEquals(source.sent - 70_000, received.size());
    ByteBuffer bytes = received.first(received.size());
    for (int i = 0; i < received.size(); i++) {
      assertEquals(byteAt(70_000 + i), bytes.get(received.offset() + i));
    }
  }

  private List<ByteBuffer> takeAll() {
    List<ByteBuffer> taken = new ArrayList<>();
    BufferPool.Holder taker = new BufferPool.Holder(() -> {});
    ByteBuffer buffer = pool.take(taker);
    while (buffer != null) {
      taken.add(buffer);
      buffer = pool.take(taker);
    }
    for (ByteBuffer each : taken) {
      pool.give(taker, each);
    }
    return taken;
  }
}
