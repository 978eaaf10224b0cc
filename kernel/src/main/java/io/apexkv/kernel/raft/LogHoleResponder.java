package io.apexkv.kernel.raft;

import io.apexkv.kernel.raft.Replica.Owed;
import io.apexkv.kernel.raft.log.LogReads;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/**
 * Sends entries from disk to a replica that has {@code RaftLogHoles}. Works in any Raft role.
 * Requests that cannot be served are dropped, because the requester retries.
 */
final class LogHoleResponder {

  private final long group;
  private final Replicas replicas;
  private final RaftLog log;
  private final GroupWriter writer;
  private final LogReads reads;
  private final int appendBytes;

  LogHoleResponder(long group, RaftNode node, Replicas replicas, RaftLog log, GroupWriter writer) {
    this.group = group;
    this.replicas = replicas;
    this.log = log;
    this.writer = writer;
    reads = node.reads();
    appendBytes = node.config().limits().appendBytes();
  }

  /** Handles a request for the entry with this index and term, and the following entries. */
  void onWant(Replica from, long index, long term) {
    if (index >= log.firstIndex()
        && log.termAt(index) == term
        && index <= log.durableIndex()
        && !log.holes().has(index)
        && !from.isOwed(Owed.HOLE_ENTRIES)) {
      from.owe(Owed.HOLE_ENTRIES);
      reads.readWanted(group, index, appendBytes, from.node());
    }
  }

  /** Sends entries read from disk. A leader may have replaced them since, but each has its term. */
  void onRead(int peer, long firstIndex, int count, ByteBuffer buffer, int offset) {
    Replica to = replicas.newestOn(peer);
    if (to == null) {
      return;
    }
    to.settle(Owed.HOLE_ENTRIES);
    int taken = 0;
    int bytes = 0;
    while (taken < count
        && EntryCodec.kind(buffer, offset + bytes) != EntryCodec.PLACEHOLDER
        && bytes + EntryCodec.bytes(buffer, offset + bytes) <= writer.appendRoom(to)) {
      bytes += EntryCodec.bytes(buffer, offset + bytes);
      taken++;
    }
    if (taken > 0) {
      writer.wantedEntries(to, firstIndex, taken, buffer, offset, bytes);
    }
  }
}
