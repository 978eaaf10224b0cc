package io.apexkv.sim.feature.users;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import java.util.ArrayList;
import java.util.List;

/**
 * The reference model of one version of the user table. User 0 is the default user.
 *
 * @param number the version; 0 for a cluster without users
 * @param secrets how many generations of a secret are valid at a time
 */
record AclModel(int number, List<UserPermissions> users, int secrets) {

  static final int USERS = 3;

  /** The hash tag that prefixes all keys of this feature, so that they are in one group. */
  static final String TAG = "{u}";

  static final List<String> PREFIXES = List.of(TAG, TAG + "a", TAG + "ab", TAG + "b");

  /**
   * One user's permissions.
   *
   * @param secret the generation of the user's secret
   * @param reads the readable prefix, or null; {@code writes} likewise
   * @param everywhere whether the prefixes apply in all keyspaces
   * @param extra a cluster-wide permission, or null
   */
  record UserPermissions(
      int secret,
      @Nullable String reads,
      @Nullable String writes,
      boolean everywhere,
      @Nullable Permission extra) {

    /** The permissions outside the default keyspace. */
    UserPermissions inOtherKeyspace() {
      return everywhere ? this : new UserPermissions(secret, null, null, false, extra);
    }

    boolean mayWriteAny() {
      return isAdmin() || writes != null;
    }

    boolean isAdmin() {
      return extra == Permission.ADMIN;
    }

    boolean mayMonitor() {
      return extra != null;
    }

    boolean mayBackUp() {
      return isAdmin() || extra == Permission.BACKUP;
    }

    /** Whether the user may write a key, or all keys with this prefix. */
    boolean mayWrite(String key) {
      return isAdmin() || (writes != null && key.startsWith(writes));
    }

    boolean mayRead(String key) {
      return mayBackUp() || mayWrite(key) || (reads != null && key.startsWith(reads));
    }

    boolean mayReadAny() {
      return mayBackUp() || reads != null || writes != null;
    }

    /** Whether the user may read the range {@code [from, to)}. An empty bound is unlimited. */
    boolean mayScan(String from, String to) {
      return mayBackUp() || holds(reads, from, to) || holds(writes, from, to);
    }

    private static boolean holds(@Nullable String prefix, String from, String to) {
      return prefix != null
          && from.startsWith(prefix)
          && (to.startsWith(prefix) || to.equals(prefixEnd(prefix)));
    }
  }

  static final UserPermissions NOTHING = new UserPermissions(0, null, null, false, null);

  static AclModel open(int secrets) {
    return new AclModel(
        0,
        List.of(new UserPermissions(0, null, null, false, Permission.ADMIN), NOTHING, NOTHING),
        secrets);
  }

  /** The first key after all keys with a prefix. */
  static String prefixEnd(String prefix) {
    int last = prefix.length() - 1;
    return prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
  }

  /** The permissions of a client that authenticated with this generation of the user's secret. */
  UserPermissions of(int user, int secret) {
    int age = users.get(user).secret - secret;
    return age >= 0 && age < secrets ? users.get(user) : NOTHING;
  }

  AclModel next(Prng prng) {
    List<UserPermissions> next = new ArrayList<>();
    for (UserPermissions last : users) {
      int secret = next.isEmpty() ? 0 : last.secret + (prng.chance(1, 5) ? 1 : 0);
      Permission extra =
          prng.chance(1, 5)
              ? List.of(Permission.MONITOR, Permission.BACKUP, Permission.ADMIN)
                  .get((int) prng.below(3))
              : null;
      UserPermissions drawn =
          new UserPermissions(secret, prefix(prng), prefix(prng), prng.chance(1, 3), extra);
      if (secrets > 1 && number > 0 && !next.isEmpty() && prng.chance(1, 2)) {
        // Only the secret rotates, so no lost permission closes the connections.
        drawn =
            new UserPermissions(
                last.secret + 1, last.reads, last.writes, last.everywhere, last.extra);
      }
      next.add(number > 0 && prng.chance(1, 3) ? last : drawn);
    }
    return new AclModel(number + 1, next, secrets);
  }

  private static @Nullable String prefix(Prng prng) {
    return prng.chance(1, 4) ? null : PREFIXES.get((int) prng.below(PREFIXES.size()));
  }

  static Secret secret(int user, int count) {
    return new Secret(Secret.Kind.TOKEN, user + "." + count);
  }

  /**
   * A table's version, encoded in its highest user id. A quota user and an admin follow the
   * tenants.
   */
  static int numberOf(UserTable table) {
    return Math.max(0, table.highestUser() - USERS - 1);
  }

  UserTable table() {
    List<UserRow> rows = new ArrayList<>();
    List<RoleRow> roles = new ArrayList<>(List.of(UserTable.ADMIN));
    for (int user = 0; user < USERS; user++) {
      String name = user == 0 ? UserTable.DEFAULT_NAME : "u" + user;
      roles.add(new RoleRow("r" + user, grants(users.get(user))));
      List<Secret> valid = new ArrayList<>();
      for (int age = 0; user > 0 && age < secrets; age++) {
        valid.add(secret(user, users.get(user).secret - age));
      }
      rows.add(new UserRow(user, name, List.of("r" + user), valid));
    }
    roles.add(
        new RoleRow(
            "g",
            List.of(new Grant(Permission.WRITE, Grant.DEFAULT_KEYSPACE, SessionQuotaClient.KEY))));
    rows.add(new UserRow(USERS, "g", List.of("g"), List.of(secret(USERS, 0))));
    rows.add(new UserRow(USERS + 1, "a", List.of("admin"), List.of(secret(USERS + 1, 0))));
    return new UserTable(USERS + 1 + number, rows, roles);
  }

  private static List<Grant> grants(UserPermissions user) {
    int keyspace = user.everywhere ? Grant.EVERY_KEYSPACE : Grant.DEFAULT_KEYSPACE;
    List<Grant> grants = new ArrayList<>();
    if (user.reads != null) {
      grants.add(new Grant(Permission.READ, keyspace, user.reads));
    }
    if (user.writes != null) {
      grants.add(new Grant(Permission.WRITE, keyspace, user.writes));
    }
    if (user.extra != null) {
      grants.add(Grant.of(user.extra));
    }
    return grants;
  }
}
