package io.apexkv.sim.feature.users;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Right;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import java.util.ArrayList;
import java.util.List;

/**
 * One table of users, as the model sees it. User 0 is the default one.
 *
 * @param number from 0, for a cluster without users
 */
record Regime(int number, List<Allowance> users) {

  static final int USERS = 3;

  /** What all keys of this feature begin with. So they are in one group. */
  static final String TAG = "{u}";

  static final List<String> PREFIXES = List.of(TAG, TAG + "a", TAG + "ab", TAG + "b");

  /**
   * What one user may do.
   *
   * @param secret counts its secrets
   * @param reads a prefix, or null; {@code writes} likewise
   * @param everywhere whether these hold in all keyspaces
   * @param extra a right to the whole cluster, or null
   */
  record Allowance(
      int secret,
      @Nullable String reads,
      @Nullable String writes,
      boolean everywhere,
      @Nullable Right extra) {

    boolean isAdmin() {
      return extra == Right.ADMIN;
    }

    boolean mayMonitor() {
      return extra != null;
    }

    boolean mayBackUp() {
      return isAdmin() || extra == Right.BACKUP;
    }

    /** A key, or all keys with this prefix. */
    boolean mayWrite(String key) {
      return isAdmin() || (writes != null && key.startsWith(writes));
    }

    boolean mayRead(String key) {
      return mayBackUp() || mayWrite(key) || (reads != null && key.startsWith(reads));
    }

    boolean mayReadAny() {
      return mayBackUp() || reads != null || writes != null;
    }

    /** The keys from one on and below another; an empty bound sets no limit. */
    boolean mayScan(String from, String to) {
      return mayBackUp() || holds(reads, from, to) || holds(writes, from, to);
    }

    private static boolean holds(@Nullable String prefix, String from, String to) {
      return prefix != null
          && from.startsWith(prefix)
          && (to.startsWith(prefix) || to.equals(behind(prefix)));
    }
  }

  static final Allowance NOTHING = new Allowance(0, null, null, false, null);

  static Regime open() {
    return new Regime(
        0, List.of(new Allowance(0, null, null, false, Right.ADMIN), NOTHING, NOTHING));
  }

  /** The first key behind all with a prefix. */
  static String behind(String prefix) {
    int last = prefix.length() - 1;
    return prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
  }

  /** What a client may do that has logged in with one of its user's secrets. */
  Allowance of(int user, int secret) {
    return users.get(user).secret == secret ? users.get(user) : NOTHING;
  }

  Regime next(Prng prng) {
    List<Allowance> next = new ArrayList<>();
    for (Allowance last : users) {
      int secret = next.isEmpty() ? 0 : last.secret + (prng.chance(1, 5) ? 1 : 0);
      Right extra =
          prng.chance(1, 5)
              ? List.of(Right.MONITOR, Right.BACKUP, Right.ADMIN).get((int) prng.below(3))
              : null;
      Allowance drawn = new Allowance(secret, prefix(prng), prefix(prng), prng.chance(1, 3), extra);
      next.add(number > 0 && prng.chance(1, 3) ? last : drawn);
    }
    return new Regime(number + 1, next);
  }

  private static @Nullable String prefix(Prng prng) {
    return prng.chance(1, 4) ? null : PREFIXES.get((int) prng.below(PREFIXES.size()));
  }

  static Secret secret(int user, int count) {
    return new Secret(Secret.Kind.TOKEN, user + "." + count);
  }

  /**
   * The highest id tells which regime a table is. Behind these users come a greedy one and an
   * admin.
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
      List<Secret> secrets = user == 0 ? List.of() : List.of(secret(user, users.get(user).secret));
      rows.add(new UserRow(user, name, List.of("r" + user), secrets));
    }
    roles.add(
        new RoleRow("g", List.of(new Grant(Right.WRITE, Grant.DEFAULT_KEYSPACE, GreedyUser.KEY))));
    rows.add(new UserRow(USERS, "g", List.of("g"), List.of(secret(USERS, 0))));
    rows.add(new UserRow(USERS + 1, "a", List.of("admin"), List.of(secret(USERS + 1, 0))));
    return new UserTable(USERS + 1 + number, rows, roles);
  }

  private static List<Grant> grants(Allowance user) {
    int keyspace = user.everywhere ? Grant.EVERY_KEYSPACE : Grant.DEFAULT_KEYSPACE;
    List<Grant> grants = new ArrayList<>();
    if (user.reads != null) {
      grants.add(new Grant(Right.READ, keyspace, user.reads));
    }
    if (user.writes != null) {
      grants.add(new Grant(Right.WRITE, keyspace, user.writes));
    }
    if (user.extra != null) {
      grants.add(Grant.of(user.extra));
    }
    return grants;
  }
}
