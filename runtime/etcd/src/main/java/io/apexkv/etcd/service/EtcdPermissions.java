package io.apexkv.etcd.service;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RangeGrant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The keys that one of etcd's users may read and write. As in etcd, several permissions may cover a
 * request together, and writing does not include reading. Keys have one character per byte.
 */
final class EtcdPermissions {

  /** The lowest key, or an unbounded range end. */
  private static final String ZERO = "\0";

  private final RangeSet<String> readable = TreeRangeSet.create();
  private final RangeSet<String> writable = TreeRangeSet.create();

  EtcdPermissions(List<RangeGrant> ranges) {
    for (RangeGrant range : ranges) {
      if (range.reads()) {
        readable.add(keysOf(range.key(), range.end()));
      }
      if (range.writes()) {
        writable.add(keysOf(range.key(), range.end()));
      }
    }
  }

  boolean allows(Permission permission, KeyInterval keys) {
    RangeSet<String> allowed = permission == Permission.WRITE ? writable : readable;
    Range<String> asked = keysOf(text(keys.key()), text(keys.end()));
    // A range that ends before it begins has no keys, so any permission will do.
    return asked.isEmpty() ? !allowed.isEmpty() : allowed.encloses(asked);
  }

  /** The ranges of all keys that may not be written. */
  List<KeyInterval> unwritable() {
    return writable.complement().subRangeSet(Range.atLeast(ZERO)).asRanges().stream()
        .map(
            keys ->
                new KeyInterval(
                    boundOf(keys.lowerEndpoint()),
                    boundOf(keys.hasUpperBound() ? keys.upperEndpoint() : ZERO)))
        .toList();
  }

  /** Truncates a bound to the protocol's limit, which changes its order with no key. */
  private static byte[] boundOf(String key) {
    return key.substring(0, Math.min(key.length(), RevisionRequest.MAX_KEY_BYTES + 1))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Whether these permissions allow everything that {@code others} do. */
  boolean covers(EtcdPermissions others) {
    return readable.enclosesAll(others.readable) && writable.enclosesAll(others.writable);
  }

  private static Range<String> keysOf(String key, String end) {
    if (end.equals(ZERO)) {
      return Range.atLeast(key.isEmpty() ? ZERO : key);
    }
    return Range.closedOpen(key, end.isEmpty() ? key + ZERO : end.compareTo(key) < 0 ? key : end);
  }

  /** A role's permissions in a keyspace, ordered by key. */
  static List<RangeGrant> of(RoleRow role, int keyspace) {
    List<RangeGrant> all = new ArrayList<>(role.ranges());
    role.grants().stream()
        .filter(grant -> grant.keyspace() == keyspace)
        .forEach(grant -> all.add(of(grant)));
    all.sort(Comparator.comparing(RangeGrant::key));
    return all;
  }

  /** Requires a grant that includes reading. */
  static RangeGrant of(Grant grant) {
    boolean writes =
        grant.permission() == Permission.WRITE || grant.permission() == Permission.ADMIN;
    String prefix = grant.prefix();
    return new RangeGrant(true, writes, prefix.isEmpty() ? ZERO : prefix, endOf(prefix));
  }

  /** Replaces a role's permissions in a keyspace. Those that a grant expresses become grants. */
  static RoleRow replace(RoleRow role, int keyspace, List<RangeGrant> all) {
    List<Grant> grants = new ArrayList<>(role.grants());
    grants.removeIf(grant -> grant.keyspace() == keyspace);
    List<RangeGrant> ranges = new ArrayList<>();
    for (RangeGrant range : all) {
      String prefix = range.key().equals(ZERO) && range.end().equals(ZERO) ? "" : range.key();
      if (range.reads() && range.end().equals(endOf(prefix))) {
        grants.add(
            new Grant(range.writes() ? Permission.WRITE : Permission.READ, keyspace, prefix));
      } else {
        ranges.add(range);
      }
    }
    return new RoleRow(role.name(), grants, ranges);
  }

  static RangeGrant of(io.etcd.jetcd.api.Permission message) {
    io.etcd.jetcd.api.Permission.Type type = message.getPermType();
    String key = text(message.getKey().toByteArray());
    String end = text(message.getRangeEnd().toByteArray());
    return new RangeGrant(
        type == io.etcd.jetcd.api.Permission.Type.READ
            || type == io.etcd.jetcd.api.Permission.Type.READWRITE,
        type == io.etcd.jetcd.api.Permission.Type.WRITE
            || type == io.etcd.jetcd.api.Permission.Type.READWRITE,
        key.isEmpty() && end.equals(ZERO) ? ZERO : key,
        end);
  }

  /** Whether a permission has any effect. etcd refuses others, but older versions stored them. */
  static boolean isValid(RangeGrant range) {
    return (range.reads() || range.writes())
        && !range.key().isEmpty()
        && !keysOf(range.key(), range.end()).isEmpty();
  }

  static io.etcd.jetcd.api.Permission message(RangeGrant range) {
    return io.etcd.jetcd.api.Permission.newBuilder()
        .setPermType(
            !range.writes()
                ? io.etcd.jetcd.api.Permission.Type.READ
                : range.reads()
                    ? io.etcd.jetcd.api.Permission.Type.READWRITE
                    : io.etcd.jetcd.api.Permission.Type.WRITE)
        .setKey(ByteString.copyFrom(range.key(), StandardCharsets.ISO_8859_1))
        .setRangeEnd(ByteString.copyFrom(range.end(), StandardCharsets.ISO_8859_1))
        .build();
  }

  private static String endOf(String prefix) {
    return text(KeyInterval.prefix(prefix.getBytes(StandardCharsets.ISO_8859_1)).end());
  }

  private static String text(byte[] key) {
    return new String(key, StandardCharsets.ISO_8859_1);
  }
}
