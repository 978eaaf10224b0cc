package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.mvcc.TxnReads;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/** Gives {@link MvccStore} its part of a group's entries, and each write of a session only once. */
final class RevisionEntries implements EntryHandler {

  private static final int PARTS = EntryCodec.HEADER_BYTES + LogEntry.OPERATION_PARTS;

  final MvccStore revisions;

  private final SessionTable sessions;
  private final Versions versions;
  private final TransactionWorkspace drafts;
  private int admission;

  RevisionEntries(
      MvccStore revisions, SessionTable sessions, Versions versions, TransactionWorkspace drafts) {
    this.drafts = drafts;
    this.revisions = revisions;
    this.sessions = sessions;
    this.versions = versions;
  }

  void addKeys(Ahead ahead, ByteBuffer buffer, int entry) {
    revisions.addKeys(ahead, buffer, entry + PARTS, partsBytes(buffer, entry));
  }

  /** Continues a HISTORY_WRITE, an empty entry or a JUMP; true when only its final step is left. */
  @Override
  public boolean prepare(CurrentEntry entry) {
    revisions.resume(entry.budgetBytes, entry.snapshot);
    boolean isDone = resume(entry.index, entry.buffer, entry.offset);
    entry.ticket = revisions.ticket();
    entry.workBytes = revisions.workBytes();
    return isDone;
  }

  private boolean resume(long index, ByteBuffer buffer, int entry) {
    int payload = entry + EntryCodec.HEADER_BYTES;
    long millis = EntryCodec.logTimeMillis(buffer, entry);
    return switch (EntryCodec.kind(buffer, entry)) {
      case EntryCodec.NOOP ->
          revisions.tick(
              versions.at(index),
              millis,
              EntryCodec.flags(buffer, entry) == EntryCodec.ENDS_OUTAGE,
              /* isBounded= */ EntryCodec.payloadBytes(buffer, entry) > 0);
      case EntryCodec.JUMP -> {
        long version = index + versions.offsetAfter(index, buffer.getLong(payload));
        long sureVersion = buffer.getLong(payload + Long.BYTES);
        yield revisions.jump(
            version,
            millis,
            sureVersion < versions.at(index - 1) ? sureVersion : Long.MAX_VALUE,
            (EntryCodec.flags(buffer, entry) & EntryCodec.DROPS_IMPORTS) != 0);
      }
      default ->
          !isNew(millis, buffer, payload)
              || revisions.write(
                  versions.at(index), millis, buffer, entry + PARTS, partsBytes(buffer, entry));
    };
  }

  private boolean isNew(long millis, ByteBuffer buffer, int payload) {
    if (!revisions.isApplying()) {
      long session = LogEntry.session(buffer, payload);
      long lowest = LogEntry.lowestUnanswered(buffer, payload);
      sessions.expire(millis);
      admission =
          session == 0
              ? SessionTable.NEW
              : sessions.admit(session, LogEntry.number(buffer, payload), lowest);
    }
    return admission == SessionTable.NEW;
  }

  @Nullable
  TxnReads inlineReads(ByteBuffer buffer, int entry) {
    return revisions.inlineReads(buffer, entry + PARTS, partsBytes(buffer, entry));
  }

  /** Ends a write, and caches its results. */
  @Override
  public Outcome apply(CurrentEntry entry) {
    entry.workBytes = EntryCodec.bytes(entry.buffer, entry.offset) + end();
    long session = LogEntry.session(entry.buffer, entry.payload());
    ByteBuffer results = revisions.results();
    if (admission == SessionTable.NEW && session != 0) {
      long number = LogEntry.number(entry.buffer, entry.payload());
      sessions.rememberResults(session, number, results, results.position());
    }
    drafts.results = results;
    return admission == SessionTable.NEW ? Outcome.RESULTS : entry.notApplied(admission);
  }

  /** Ends the MVCC part of an entry, if it has one. Returns the work of its last call. */
  int end() {
    if (!revisions.isApplying()) {
      return 0;
    }
    revisions.end();
    return revisions.workBytes();
  }

  @Override
  public boolean appliesInPrepare() {
    return true;
  }

  private static int partsBytes(ByteBuffer buffer, int entry) {
    return EntryCodec.payloadBytes(buffer, entry) - LogEntry.OPERATION_PARTS;
  }
}
