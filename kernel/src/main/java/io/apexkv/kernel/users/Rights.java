package io.apexkv.kernel.users;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** What one user may do. There are only grants, and no denials. Asking allocates nothing. */
public final class Rights {

  public static final Rights NONE = new Rights(List.of());
  public static final Rights ALL = new Rights(List.of(Grant.of(Right.ADMIN)));

  private final List<Grant> grants;
  private final boolean isUnlimited;

  /** By grant: its first key, and the first one behind its keys; that is empty if there is none. */
  private final ByteBuffer[] lowers;

  private final ByteBuffer[] uppers;

  Rights(List<Grant> grants) {
    this.grants = List.copyOf(grants);
    isUnlimited = grants.contains(Grant.of(Right.ADMIN));
    lowers = new ByteBuffer[grants.size()];
    uppers = new ByteBuffer[grants.size()];
    for (int i = 0; i < lowers.length; i++) {
      byte[] prefix = grants.get(i).prefix().getBytes(StandardCharsets.ISO_8859_1);
      lowers[i] = ByteBuffer.wrap(prefix);
      uppers[i] = behind(prefix);
    }
  }

  private static ByteBuffer behind(byte[] prefix) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
      length--;
    }
    byte[] upper = Arrays.copyOf(prefix, length);
    if (length > 0) {
      upper[length - 1]++;
    }
    return ByteBuffer.wrap(upper);
  }

  /** Whether everything is allowed. */
  public boolean isUnlimited() {
    return isUnlimited;
  }

  /** Whether nothing is. */
  public boolean isEmpty() {
    return grants.isEmpty();
  }

  /** Whether it has a right anywhere. */
  public boolean has(Right right) {
    for (int i = 0; i < grants.size(); i++) {
      if (grants.get(i).right().includes(right)) {
        return true;
      }
    }
    return false;
  }

  /** Whether it has a right to a key. Hidden keys are nobody's. */
  public boolean hasKey(Right right, int keyspace, ByteBuffer key, int offset, int length) {
    return isUnlimited
        || (hasPrefix(right, keyspace, key, offset, length)
            && !HiddenKeys.isHidden(key, offset, length));
  }

  /** Whether one grant gives a right to all keys with a prefix. */
  public boolean hasPrefix(Right right, int keyspace, ByteBuffer prefix, int offset, int length) {
    for (int i = 0; i < lowers.length; i++) {
      int bytes = lowers[i].capacity();
      if (gives(i, right, keyspace)
          && bytes <= length
          && Bytes.equal(lowers[i], 0, prefix, offset, bytes)) {
        return true;
      }
    }
    return false;
  }

  /** Whether one grant lets it read all keys of a range. */
  public boolean hasRange(int keyspace, ScanRange range) {
    for (int i = 0; i < lowers.length; i++) {
      ByteBuffer lower = lowers[i];
      ByteBuffer upper = uppers[i];
      boolean beginsWithin =
          Bytes.compare(range.lower(), 0, range.lowerLength(), lower, 0, lower.capacity()) >= 0;
      boolean endsWithin =
          upper.capacity() == 0
              || (range.upperLength() > 0
                  && Bytes.compare(
                          range.upper(), 0, range.upperLength(), upper, 0, upper.capacity())
                      <= 0);
      if (gives(i, Right.READ, keyspace) && beginsWithin && endsWithin) {
        return true;
      }
    }
    return false;
  }

  /** Whether one grant gives a right to all keys that a clause names. */
  boolean hasKeys(Right right, int keyspace, RevisionClause keys) {
    ByteRange key = keys.key();
    ByteRange end = keys.end();
    if (keys.isOneKey()) {
      return hasPrefix(right, keyspace, key.buffer(), key.offset(), key.length());
    }
    for (int i = 0; i < lowers.length; i++) {
      boolean isBelowUpper = !keys.isEndless() && compare(end, uppers[i]) <= 0;
      if (gives(i, right, keyspace)
          && compare(key, lowers[i]) >= 0
          && (uppers[i].capacity() == 0 || isBelowUpper)) {
        return true;
      }
    }
    return false;
  }

  private static int compare(ByteRange key, ByteBuffer bound) {
    return Bytes.compare(key.buffer(), key.offset(), key.length(), bound, 0, bound.capacity());
  }

  /** Whether it has a right to any key of a keyspace. */
  boolean hasSome(Right right, int keyspace) {
    for (int i = 0; i < lowers.length; i++) {
      if (gives(i, right, keyspace)) {
        return true;
      }
    }
    return false;
  }

  private boolean gives(int grant, Right right, int keyspace) {
    return grants.get(grant).right().includes(right) && grants.get(grant).isIn(keyspace);
  }

  /** Whether it allows all that others do. */
  public boolean covers(Rights others) {
    for (Grant other : others.grants) {
      if (!covers(other)) {
        return false;
      }
    }
    return true;
  }

  private boolean covers(Grant other) {
    for (Grant grant : grants) {
      if (grant.covers(other)) {
        return true;
      }
    }
    return false;
  }

  /** The error for a request that lacks a right. It names no key, so a log may have it. */
  public static String lack(Right right, String what) {
    String verb = right == Right.WRITE ? "write " : "read ";
    return ErrorCause.NOT_ALLOWED.message("this user may not " + verb + what);
  }

  /** The same for a right to the whole cluster. */
  public static String lack(Right right) {
    String word =
        switch (right) {
          case READ -> "read";
          case WRITE -> "write";
          case MONITOR -> "monitor";
          case BACKUP -> "backup";
          case ADMIN -> "admin";
        };
    return ErrorCause.NOT_ALLOWED.message("this needs the right '" + word + "'");
  }
}
