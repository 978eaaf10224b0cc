package io.apexkv.kernel.watch;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/** A key or prefix of one group, which all its watches share. */
final class Topic {
  /** The first link that the chain gets after some moment. */
  static final class NextLink {
    boolean hasCome;
    long link;
  }

  final ByteBuffer text;
  final boolean isPrefix;

  /** Its watches that have sent everything. A change costs nothing for the others. */
  final CursorList idle = new CursorList();

  int watches;

  /** The end of the chain of its changes. */
  long lastLink = ChangeRing.NONE;

  private @Nullable NextLink awaited;

  Topic(ByteBuffer text, boolean isPrefix) {
    this.text = text;
    this.isPrefix = isPrefix;
  }

  /** Will tell the next link from now on. */
  NextLink nextLink() {
    awaited = awaited == null ? new NextLink() : awaited;
    return awaited;
  }

  /** The chain has a new end. */
  void extend(long link) {
    lastLink = link;
    if (awaited != null) {
      awaited.hasCome = true;
      awaited.link = link;
      awaited = null;
    }
  }

  boolean matches(ByteBuffer key, int keyOffset, int keyLength) {
    int length = text.capacity();
    return (isPrefix ? keyLength >= length : keyLength == length)
        && Bytes.equal(text, 0, key, keyOffset, length);
  }
}
