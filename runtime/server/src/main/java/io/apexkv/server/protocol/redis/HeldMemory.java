package io.apexkv.server.protocol.redis;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Bounds the heap that connections hold between two calls: commands that are long or wait for EXEC
 * or for the kernel, the values of an MGET, and keys that wait for the end of KEYS. If it is used
 * up, the connection that holds most gives way. So a client that needs little is always served. The
 * {@link LargeCommandQueue} makes that rare.
 */
final class HeldMemory {

  /** Bytes of all connections of a node together. */
  static final int NODE_BYTES = 64 << 20;

  /** Bytes of one connection. */
  static final int CONNECTION_BYTES = 48 << 20;

  /** What one connection holds. */
  final class Account {

    private final Runnable giveWay;
    private long bytes;

    /**
     * It has lost its turn in the {@link LargeCommandQueue}. So it gives way first, whatever it
     * holds.
     */
    boolean isSlow;

    private Account(Runnable giveWay) {
      this.giveWay = giveWay;
    }

    /**
     * Counts bytes in, before they are allocated.
     *
     * @throws RedisError if this connection would hold too much
     */
    void take(long wanted) {
      if (bytes + wanted > connectionBytes) {
        throw tooMuch();
      }
      while (heldBytes + wanted > nodeBytes) {
        Account next = nextToGiveWay(this);
        if (next == this || (!next.isSlow && next.bytes <= bytes + wanted)) {
          throw tooMuch();
        }
        next.giveAll();
        next.giveWay.run();
      }
      holders.add(this);
      bytes += wanted;
      heldBytes += wanted;
    }

    /** Whether so many more bytes would leave others all that they may need. */
    boolean hasSpare(long wanted) {
      return bytes + wanted <= LargeCommandQueue.SMALL_BYTES
          || heldBytes == bytes
          || heldBytes + wanted <= nodeBytes / 4;
    }

    long bytes() {
      return bytes;
    }

    /** Counts bytes of {@link #take} out. After {@link #giveAll}, this does nothing. */
    void give(long taken) {
      long given = Math.min(taken, bytes);
      bytes -= given;
      heldBytes -= given;
      if (bytes == 0) {
        holders.remove(this);
      }
    }

    void giveAll() {
      give(bytes);
    }
  }

  private final Set<Account> holders = new LinkedHashSet<>();
  private final int nodeBytes;
  private final int connectionBytes;
  private long heldBytes;

  HeldMemory(int nodeBytes, int connectionBytes) {
    this.nodeBytes = nodeBytes;
    this.connectionBytes = connectionBytes;
  }

  /**
   * @param giveWay drops all that the connection holds, because others need the memory
   */
  Account open(Runnable giveWay) {
    return new Account(giveWay);
  }

  private Account nextToGiveWay(Account first) {
    Account next = first;
    for (Account holder : holders) {
      boolean isBefore = holder.isSlow == next.isSlow ? holder.bytes > next.bytes : holder.isSlow;
      next = isBefore ? holder : next;
    }
    return next;
  }

  private static RedisError tooMuch() {
    return RedisError.failed(
        "BUSY: this node has no room for the command or its reply; split it, or use SCAN for KEYS");
  }
}
