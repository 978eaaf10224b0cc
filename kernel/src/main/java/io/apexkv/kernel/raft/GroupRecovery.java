package io.apexkv.kernel.raft;

import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/** How a replica takes back, after a boot, what its disk has. */
public final class GroupRecovery {

  private final HardState hardState;
  private final RaftLog log;
  private final Standing standing;

  GroupRecovery(HardState hardState, RaftLog log, Standing standing) {
    this.hardState = hardState;
    this.log = log;
    this.standing = standing;
  }

  /** Term and vote; whichever is newer of what several calls tell counts. */
  public void hardState(long term, long votedFor) {
    hardState.recover(term, votedFor);
  }

  /** The log may lack entries that this replica had acknowledged. */
  void inDoubt() {
    standing.doubt().begin();
  }

  /** The same, because the log is damaged. Before its first term it has acknowledged nothing. */
  void damaged() {
    if (hardState.term() > 0) {
      standing.doubt().beginFromDamage();
    }
  }

  /** There is a snapshot of the state after an entry. This comes before the log. */
  public void expectSnapshot(long index) {
    log.expectSnapshot(index);
  }

  /** A restore has written the snapshot at this index, here or on the server that it came from. */
  public void restoredAt(long index) {
    log.restoredAt(index);
  }

  /** The log begins at an index and is empty. */
  public void start(long firstIndex, long termBeforeFirst) {
    log.recoverStart(firstIndex, termBeforeFirst);
  }

  /** Encoded entries of which some may have come as placeholders. */
  public void filled(long firstIndex, int count, ByteBuffer buffer, int offset) {
    log.filled(firstIndex, count, buffer, offset);
  }

  /** The log begins earlier: parked entries of one term stand before its first entry. */
  public void parked(long firstIndex, long termBeforeFirst) {
    log.recoverParked(firstIndex, termBeforeFirst);
  }

  /** All entries of a parked file were told. They have so many bytes and this log time at most. */
  public void parkedFile(long bytes, long logTimeMillis) {
    log.recoverParkedFile(bytes, logTimeMillis);
  }

  /** A parked entry, at offset 0, is a jump or a configuration. The last one comes first. */
  public void parkedEntry(long index, ByteBuffer entry) {
    log.recoverParkedEntry(index, entry);
  }

  /** A parked entry is a hole. */
  public void parkedHole(long index) {
    log.holes().open(index, index);
  }

  /** Entries at and above an index are void. */
  public void truncate(long fromIndex) {
    if (fromIndex <= log.lastIndex()) {
      log.truncateFrom(fromIndex);
      log.recoveredToEnd();
    }
  }

  /**
   * A snapshot holds the state after an entry of the log, which is therefore committed. While that
   * is loaded, others should lead.
   */
  void snapshot(long index, long logTimeMillis, Configuration configuration) {
    log.configurations().covered(configuration);
    log.commitToSnapshot(index);
    log.covers(logTimeMillis);
    standing.reluctance().setLoading(true);
  }

  /** A snapshot that is loaded has this configuration. It need not be the newest snapshot. */
  public void configuration(Configuration configuration) {
    log.configurations().covered(configuration);
  }

  /** Log time has reached this time, even if the log has no entry. */
  public void logTime(long millis) {
    log.covers(millis);
  }

  /** No snapshot reaches to the beginning of the log. */
  public void beginningLost() {
    log.doubtBeginning();
  }

  /** Campaigns now if the first election prefers this voter. */
  public void hurry(long nowNanos) {
    standing.hurry(nowNanos);
  }

  /** The log was known to be committed up to an index. */
  public void committed(long index) {
    log.commitTo(Math.max(log.commitIndex(), Math.min(index, log.lastIndex())));
  }

  /** The state of the snapshot is there: the entries behind it are applied from now on. */
  public void loaded(long nowNanos, long index) {
    log.appliedTo(index);
    standing.reluctance().setLoading(false);
    standing.reconsider(nowNanos);
  }

  /** Encoded entries behind the last one; false if the tail has no memory for one. */
  public boolean entries(int count, ByteBuffer buffer, int offset) {
    int at = offset;
    for (int i = 0; i < count; i++) {
      if (!log.appendEncoded(buffer, at)) {
        return false;
      }
      log.recoveredToEnd(); // so that the tail may let it go again
      at += EntryCodec.bytes(buffer, at);
    }
    return true;
  }
}
