package io.apexkv.kernel.users;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** A user's effective permissions. There are only grants, no deny rules. Checks do not allocate. */
public final class Permissions {

  public static final Permissions NONE = new Permissions(List.of());
  public static final Permissions ALL = new Permissions(List.of(Grant.of(Permission.ADMIN)));

  private final List<Grant> grants;
  private final boolean isUnlimited;

  /** By grant: its inclusive lower and exclusive upper key. An empty upper key means no bound. */
  private final ByteBuffer[] lowers;

  private final ByteBuffer[] uppers;

  Permissions(List<Grant> grants) {
    this.grants = List.copyOf(grants);
    isUnlimited = grants.contains(Grant.of(Permission.ADMIN));
    lowers = new ByteBuffer[grants.size()];
    uppers = new ByteBuffer[grants.size()];
    for (int i = 0; i < lowers.length; i++) {
      byte[] prefix = grants.get(i).prefix().getBytes(StandardCharsets.ISO_8859_1);
      lowers[i] = ByteBuffer.wrap(prefix);
      uppers[i] = prefixEnd(prefix);
      Check.that(
          uppers[i].capacity() == 0 || Arrays.compareUnsigned(prefix, uppers[i].array()) < 0,
          "a grant ends above its prefix");
    }
  }

  private static ByteBuffer prefixEnd(byte[] prefix) {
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

  /** Whether nothing is allowed. */
  public boolean isEmpty() {
    return grants.isEmpty();
  }

  /** Whether any grant includes the permission. */
  public boolean has(Permission permission) {
    for (int i = 0; i < grants.size(); i++) {
      if (grants.get(i).permission().includes(permission)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the user has a permission on a key. Only admins may access hidden keys. */
  public boolean hasKey(
      Permission permission, int keyspace, ByteBuffer key, int offset, int length) {
    return isUnlimited
        || (hasPrefix(permission, keyspace, key, offset, length)
            && !HiddenKeys.isHidden(key, offset, length));
  }

  /** Whether a single grant gives a permission on all keys with a prefix. */
  public boolean hasPrefix(
      Permission permission, int keyspace, ByteBuffer prefix, int offset, int length) {
    for (int i = 0; i < lowers.length; i++) {
      int bytes = lowers[i].capacity();
      if (gives(i, permission, keyspace)
          && bytes <= length
          && Bytes.equal(lowers[i], 0, prefix, offset, bytes)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a single grant gives a permission on all keys of a range. */
  public boolean hasRange(Permission permission, int keyspace, ScanRange range) {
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
      if (gives(i, permission, keyspace) && beginsWithin && endsWithin) {
        checkEnd(i, range.upper(), 0, range.upperLength());
        return true;
      }
    }
    return false;
  }

  /** Whether a single grant gives a permission on all keys that a clause names. */
  boolean hasKeys(Permission permission, int keyspace, RevisionClause keys) {
    ByteRange key = keys.key();
    ByteRange end = keys.end();
    if (keys.isOneKey()) {
      return hasPrefix(permission, keyspace, key.buffer(), key.offset(), key.length());
    }
    for (int i = 0; i < lowers.length; i++) {
      boolean isBelowUpper = !keys.isEndless() && compare(end, uppers[i]) <= 0;
      if (gives(i, permission, keyspace)
          && compare(key, lowers[i]) >= 0
          && (uppers[i].capacity() == 0 || isBelowUpper)) {
        checkEnd(i, end.buffer(), end.offset(), keys.isEndless() ? 0 : end.length());
        return true;
      }
    }
    return false;
  }

  /** Judges by the grant's prefix what was allowed by its bounds. An empty end is no bound. */
  private void checkEnd(int grant, ByteBuffer end, int offset, int length) {
    ByteBuffer prefix = lowers[grant];
    ByteBuffer upper = uppers[grant];
    int head = Math.min(length, prefix.capacity());
    Check.that(
        (length > 0 && Bytes.compare(end, offset, head, prefix, 0, prefix.capacity()) <= 0)
            || Bytes.compare(end, offset, length, upper, 0, upper.capacity()) == 0,
        "an allowed range ends with its grant's prefix");
  }

  private static int compare(ByteRange key, ByteBuffer bound) {
    return Bytes.compare(key.buffer(), key.offset(), key.length(), bound, 0, bound.capacity());
  }

  /** Whether the user has a permission on any key of a keyspace. */
  boolean hasSome(Permission permission, int keyspace) {
    for (int i = 0; i < lowers.length; i++) {
      if (gives(i, permission, keyspace)) {
        return true;
      }
    }
    return false;
  }

  private boolean gives(int grant, Permission permission, int keyspace) {
    return grants.get(grant).permission().includes(permission) && grants.get(grant).isIn(keyspace);
  }

  /** Whether these permissions allow everything that {@code others} do. */
  public boolean covers(Permissions others) {
    for (int i = 0; i < others.lowers.length; i++) {
      Grant other = others.grants.get(i);
      ByteBuffer prefix = others.lowers[i];
      if (!hasPrefix(other.permission(), other.keyspace(), prefix, 0, prefix.capacity())) {
        return false;
      }
    }
    return true;
  }

  /** The error for a missing key permission. It names no key, so it is safe to log. */
  public static String denial(Permission permission, String what) {
    String verb = permission == Permission.WRITE ? "write " : "read ";
    return ErrorCause.NOT_ALLOWED.message("this user may not " + verb + what);
  }

  /** The error for a missing cluster-wide permission. */
  public static String denial(Permission permission) {
    String word =
        switch (permission) {
          case READ -> "read";
          case WRITE -> "write";
          case MONITOR -> "monitor";
          case BACKUP -> "backup";
          case ADMIN -> "admin";
        };
    return ErrorCause.NOT_ALLOWED.message("this needs the right '" + word + "'");
  }
}
