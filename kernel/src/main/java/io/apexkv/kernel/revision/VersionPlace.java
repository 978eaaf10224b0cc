package io.apexkv.kernel.revision;

import java.nio.ByteBuffer;

/** Where a change stands in the history. The revision 0 stands for none. */
final class VersionPlace {

  static final int BYTES = Long.BYTES + Integer.BYTES;

  long revision;
  int position;

  VersionPlace set(long newRevision, int newPosition) {
    revision = newRevision;
    position = newPosition;
    return this;
  }

  void set(VersionPlace other) {
    set(other.revision, other.position);
  }

  boolean isNone() {
    return revision == 0;
  }

  boolean isBefore(VersionPlace other) {
    return revision < other.revision || (revision == other.revision && position < other.position);
  }

  void read(ByteBuffer buffer, int at) {
    set(buffer.getLong(at), buffer.getInt(at + Long.BYTES));
  }

  void write(ByteBuffer out) {
    out.putLong(revision).putInt(position);
  }
}
