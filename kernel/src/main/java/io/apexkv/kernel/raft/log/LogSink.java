package io.apexkv.kernel.raft.log;

import java.nio.ByteBuffer;

/**
 * Where groups stage what must become durable: one batch of the write-ahead log. A batch holds what
 * was staged in this order; a call that the batch has no room for changes nothing.
 */
public interface LogSink {

  /** Takes everything at once and keeps nothing, to measure Raft without a log. */
  LogSink NOWHERE =
      new LogSink() {
        @Override
        public boolean start(long group, long index, long term) {
          return true;
        }

        @Override
        public boolean hardState(long group, long term, long votedFor) {
          return true;
        }

        @Override
        public boolean truncate(long group, long fromIndex) {
          return true;
        }

        @Override
        public int entries(
            long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {
          return count;
        }

        @Override
        public int fill(long group, long firstIndex, int count, ByteBuffer entries) {
          return count;
        }
      };

  /**
   * Stages term and vote.
   *
   * @param votedFor a replica id, or 0 for nobody
   * @return false if the batch is full
   */
  boolean hardState(long group, long term, long votedFor);

  /**
   * Stages that all entries of a group are void, and that its log begins behind an index.
   *
   * @param term of the entry at that index, which a durable snapshot covers
   * @return false if the batch is full
   */
  boolean start(long group, long index, long term);

  /** Stages that entries at and above an index are void; false if the batch is full. */
  boolean truncate(long group, long fromIndex);

  /**
   * Stages encoded entries; the range is copied during the call.
   *
   * @return how many of them, from the first on, fitted into the batch
   */
  int entries(long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length);

  /**
   * Stages encoded entries for {@link RaftLogHoles}, which begin the buffer, as the group's last
   * record.
   *
   * @return how many of them, from the first on, fitted into the batch
   */
  int fill(long group, long firstIndex, int count, ByteBuffer entries);
}
