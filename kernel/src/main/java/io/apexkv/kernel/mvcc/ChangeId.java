package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.wire.RevisionClause;
import java.nio.ByteBuffer;

/**
 * Identifies a change by its revision and its position within it, like etcd's main and sub
 * revision. Revision 0 stands for none.
 */
final class ChangeId {

  static final int BYTES = Long.BYTES + Integer.BYTES;

  long revision;
  int position;

  ChangeId set(long newRevision, int newPosition) {
    revision = newRevision;
    position = newPosition;
    return this;
  }

  void set(ChangeId other) {
    set(other.revision, other.position);
  }

  boolean isNone() {
    return revision == 0;
  }

  boolean isBefore(ChangeId other) {
    return revision < other.revision || (revision == other.revision && position < other.position);
  }

  /** The last revision whose changes all precede this id. */
  long lastWholeRevision() {
    return position == RevisionClause.WHOLE ? revision : revision - 1;
  }

  void read(ByteBuffer buffer, int at) {
    set(buffer.getLong(at), buffer.getInt(at + Long.BYTES));
  }

  void write(ByteBuffer out) {
    out.putLong(revision).putInt(position);
  }
}
