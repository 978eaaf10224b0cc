package io.apexkv.server.access;

import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RangeGrant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats users, roles and permissions as text, without revealing secrets. */
public final class UserFormatter {

  private UserFormatter() {}

  /** Describes the users and roles that have changed, with their new values. */
  public static String changes(UserTable last, UserTable next) {
    return Stream.concat(
            changes(
                "user",
                last.users(),
                next.users(),
                UserRow::name,
                user -> "roles=" + user.roles() + " secrets=" + user.secrets()),
            changes(
                "role",
                last.roles(),
                next.roles(),
                RoleRow::name,
                role ->
                    Stream.concat(
                            role.grants().stream().map(UserFormatter::describe),
                            role.ranges().stream().map(UserFormatter::describe))
                        .toList()
                        .toString()))
        .collect(Collectors.joining("; "));
  }

  private static <T> Stream<String> changes(
      String kind,
      List<T> last,
      List<T> next,
      Function<T, String> name,
      Function<T, String> describe) {
    Set<T> before = Set.copyOf(last);
    Set<String> names = next.stream().map(name).collect(Collectors.toSet());
    return Stream.concat(
        next.stream()
            .filter(row -> !before.contains(row))
            .map(row -> kind + " " + name.apply(row) + " " + describe.apply(row)),
        last.stream()
            .map(name)
            .filter(one -> !names.contains(one))
            .map(one -> kind + " " + one + " removed"));
  }

  /** A permission's name on the command line. */
  public static String label(Permission right) {
    return right.name().toLowerCase(Locale.ROOT);
  }

  /** One of etcd's permissions, with one character per byte of its keys. */
  public static String describe(RangeGrant range) {
    String end = range.end().equals("\0") ? "" : range.end();
    return (range.reads() ? "read" : "")
        + (range.writes() ? "write " : " ")
        + (range.end().isEmpty() ? range.key() : "[" + range.key() + ", " + end + ")");
  }

  private static String describe(Grant grant) {
    String keyspace =
        grant.keyspace() == Grant.EVERY_KEYSPACE ? "*" : Integer.toString(grant.keyspace());
    return label(grant.permission())
        + (grant.permission().isForKeys() ? " " + keyspace + ":" + grant.prefix() : "");
  }
}
