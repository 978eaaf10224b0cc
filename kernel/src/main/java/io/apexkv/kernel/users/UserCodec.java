package io.apexkv.kernel.users;

import static io.apexkv.kernel.map.FieldReader.require;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.FieldReader;
import io.apexkv.kernel.map.FieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the user table: see {@code docs/reference/map-format.md}. Each {@code encode}
 * returns an exactly sized buffer. Each {@code decode} returns null for malformed input. Unknown
 * fields are not skipped, because they might restrict a permission.
 */
public final class UserCodec {

  private static final int FORMAT = 1;

  /** Written only if a role has a range, so that older programs can read all other tables. */
  private static final int FORMAT_WITH_RANGES = 2;

  /** The size of the version that precedes the table in SET_USERS and USERS. */
  public static final int VERSION_BYTES = Long.BYTES;

  private UserCodec() {}

  public static ByteBuffer encode(UserTable table) {
    FieldWriter users = new FieldWriter();
    table.users().forEach(user -> users.row(fieldsOf(user)));
    FieldWriter roles = new FieldWriter();
    boolean hasRanges = hasRanges(table);
    table.roles().forEach(role -> roles.row(fieldsOf(role, hasRanges)));
    return new FieldWriter()
        .number(hasRanges ? FORMAT_WITH_RANGES : FORMAT)
        .number(table.highestUser())
        .row(users)
        .row(roles)
        .toBuffer();
  }

  private static boolean hasRanges(UserTable table) {
    for (RoleRow role : table.roles()) {
      if (!role.ranges().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** The payload of USERS. */
  public static ByteBuffer encode(UserReport report) {
    ByteBuffer table = encode(report.table());
    ByteBuffer all = ByteBuffer.allocate(VERSION_BYTES + 1 + table.capacity());
    return all.putLong(report.version()).put((byte) (report.isKept() ? 1 : 0)).put(table).clear();
  }

  /** The payload of SET_USERS: the expected version, and the new table. */
  public static ByteBuffer encodeChange(long version, UserTable next) {
    ByteBuffer table = encode(next);
    return ByteBuffer.allocate(VERSION_BYTES + table.capacity())
        .putLong(version)
        .put(table)
        .clear();
  }

  private static FieldWriter fieldsOf(UserRow user) {
    FieldWriter roles = new FieldWriter();
    user.roles().forEach(roles::text);
    FieldWriter out = new FieldWriter().number(user.id()).text(user.name()).row(roles);
    user.secrets().forEach(secret -> out.number(secret.kind().ordinal()).text(secret.text()));
    return out;
  }

  private static FieldWriter fieldsOf(RoleRow role, boolean hasRanges) {
    FieldWriter out = new FieldWriter().text(role.name());
    if (hasRanges) {
      FieldWriter ranges = new FieldWriter();
      for (RangeGrant range : role.ranges()) {
        ranges.number(range.reads() ? 1 : 0).number(range.writes() ? 1 : 0);
        ranges.bytes(range.key()).bytes(range.end());
      }
      out.row(ranges);
    }
    for (Grant grant : role.grants()) {
      out.number(grant.permission().ordinal()).number(grant.keyspace() + 1L).bytes(grant.prefix());
    }
    return out;
  }

  public static @Nullable UserReport decodeReport(ByteBuffer buffer, int offset, int length) {
    int head = VERSION_BYTES + 1;
    UserTable table = decode(buffer, offset + head, length - head);
    return table == null
        ? null
        : new UserReport(buffer.getLong(offset), buffer.get(offset + VERSION_BYTES) != 0, table);
  }

  public static @Nullable UserTable decode(ByteBuffer buffer, int offset, int length) {
    try {
      return table(new FieldReader(buffer, offset, length));
    } catch (FieldReader.Malformed e) {
      return null;
    }
  }

  private static UserTable table(FieldReader in) {
    long format = in.bits();
    require(format == FORMAT || format == FORMAT_WITH_RANGES);
    int highestUser = in.intUpTo(Principal.SERVER - 1);
    List<UserRow> users = new ArrayList<>();
    for (FieldReader rows = in.row(); rows.hasMore(); ) {
      UserRow user = user(rows.row(), highestUser);
      require(
          users.isEmpty() ? user.id() == Principal.DEFAULT_USER : user.id() > users.getLast().id());
      users.add(user);
    }
    List<RoleRow> roles = new ArrayList<>();
    for (FieldReader rows = in.row(); rows.hasMore(); ) {
      roles.add(role(rows.row(), format == FORMAT_WITH_RANGES));
    }
    require(!users.isEmpty() && !in.hasMore());
    return new UserTable(highestUser, users, roles);
  }

  private static UserRow user(FieldReader in, int highestUser) {
    int id = in.intUpTo(highestUser);
    String name = in.text();
    List<String> roles = new ArrayList<>();
    for (FieldReader names = in.row(); names.hasMore(); ) {
      roles.add(names.text());
    }
    List<Secret> secrets = new ArrayList<>();
    while (in.hasMore()) {
      secrets.add(new Secret(oneOf(Secret.Kind.values(), in), in.text()));
    }
    return new UserRow(id, name, roles, secrets);
  }

  private static RoleRow role(FieldReader in, boolean hasRanges) {
    String name = in.text();
    List<RangeGrant> ranges = new ArrayList<>();
    if (hasRanges) {
      for (FieldReader row = in.row(); row.hasMore(); ) {
        ranges.add(
            new RangeGrant(row.intUpTo(1) == 1, row.intUpTo(1) == 1, row.bytes(), row.bytes()));
      }
    }
    List<Grant> grants = new ArrayList<>();
    while (in.hasMore()) {
      grants.add(
          new Grant(oneOf(Permission.values(), in), in.intUpTo(Integer.MAX_VALUE) - 1, in.bytes()));
    }
    return new RoleRow(name, grants, ranges);
  }

  private static <T> T oneOf(T[] values, FieldReader in) {
    return values[in.intUpTo(values.length - 1)];
  }
}
