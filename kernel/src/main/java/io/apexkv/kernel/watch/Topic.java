package io.apexkv.kernel.watch;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/** A key or prefix of one group, which all its watches share. */
final class Topic {
  final ByteBuffer text;
  final boolean isPrefix;

  /** Its watches that have sent everything. A change costs nothing for the others. */
  final CursorList idle = new CursorList();

  int watches;

  /** The end of the chain of its changes. */
  long lastLink = ChangeRing.NONE;

  Topic(ByteBuffer text, boolean isPrefix) {
    this.text = text;
    this.isPrefix = isPrefix;
  }

  boolean matches(ByteBuffer key, int keyOffset, int keyLength) {
    int length = text.capacity();
    return (isPrefix ? keyLength >= length : keyLength == length)
        && Bytes.equal(text, 0, key, keyOffset, length);
  }
}
