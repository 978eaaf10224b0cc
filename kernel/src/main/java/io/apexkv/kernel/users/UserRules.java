package io.apexkv.kernel.users;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Check;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Validates changes to the user table. */
public final class UserRules {

  /** The maximum length of a user or role name. */
  public static final int MAX_NAME_CHARACTERS = 64;

  /** The maximum number of secrets per user. */
  public static final int MAX_SECRETS = 8;

  /**
   * The maximum number of grants per user, except for etcd's. Each request is checked against all
   * of them.
   */
  public static final int MAX_GRANTS = 256;

  private UserRules() {}

  /** Why one table must not follow another, in words for an operator; empty if it may. */
  public static String problem(UserTable last, UserTable next) {
    if (next.highestUser() < last.highestUser()) {
      return "the ids of users are never given again";
    }
    for (UserRow user : next.users()) {
      UserRow before = last.user(user.id());
      if (user.id() <= last.highestUser()
          && (before == null || !before.name().equals(user.name()))) {
        return "a new user needs a new id";
      }
    }
    String problem = problemOfRoles(next);
    return problem.isEmpty() ? problemOfUsers(next) : problem;
  }

  private static String problemOfRoles(UserTable table) {
    Set<String> names = new TreeSet<>();
    for (RoleRow role : table.roles()) {
      String problem = problemOfName("role", role.name(), names);
      if (!problem.isEmpty()) {
        return problem;
      }
      if (!role.ranges().isEmpty() && !EtcdNames.isStored(role.name())) {
        return "only etcd's roles have ranges";
      }
      for (Grant grant : role.grants()) {
        if (!grant.permission().isForKeys() && !grant.equals(Grant.of(grant.permission()))) {
          return "only the rights to read and to write have a keyspace and a prefix";
        }
        if (grant.prefix().length() > Limits.MAX_KEY_BYTES) {
          return "a prefix has at most " + Limits.MAX_KEY_BYTES + " bytes";
        }
      }
    }
    return table.roles().contains(UserTable.ADMIN) ? "" : "the role 'admin' can't be changed";
  }

  private static String problemOfUsers(UserTable table) {
    UserRow anonymous = table.user(Principal.DEFAULT_USER);
    if (anonymous == null || !anonymous.secrets().isEmpty()) {
      return "the user 'default' always exists, and has no secret";
    }
    TreeMap<String, RoleRow> roles = new TreeMap<>();
    table.roles().forEach(role -> roles.put(role.name(), role));
    Set<String> names = new TreeSet<>();
    Set<Long> secrets = new TreeSet<>();
    boolean hasAdmin = false;
    for (UserRow user : table.users()) {
      String problem = problemOfName("user", user.name(), names);
      problem = problem.isEmpty() ? problemOfSecrets(user, secrets) : problem;
      problem = problem.isEmpty() ? problemOfGrants(user, roles) : problem;
      if (!problem.isEmpty()) {
        return problem;
      }
      boolean getsIn = user.equals(anonymous) || !user.secrets().isEmpty();
      if (!hasAdmin && getsIn && isAdmin(user, roles)) {
        Check.that(table.permissionsOf(user).isUnlimited(), "an accepted table keeps an admin");
        hasAdmin = true;
      }
    }
    return hasAdmin ? "" : "no user would be left who can log in and has the right 'admin'";
  }

  private static boolean isAdmin(UserRow user, TreeMap<String, RoleRow> roles) {
    for (String name : user.roles()) {
      if (Objects.requireNonNull(roles.get(name)).grants().contains(Grant.of(Permission.ADMIN))) {
        return true;
      }
    }
    return false;
  }

  private static String problemOfSecrets(UserRow user, Set<Long> taken) {
    if (user.secrets().size() > MAX_SECRETS) {
      return "a user has at most " + MAX_SECRETS + " tokens, passwords and certificates";
    }
    for (Secret secret : user.secrets()) {
      if (!taken.add(secret.id())) {
        return "a token or a certificate names only one user";
      }
    }
    return "";
  }

  private static String problemOfGrants(UserRow user, TreeMap<String, RoleRow> roles) {
    if (!roles.keySet().containsAll(user.roles())) {
      return "the user '" + user.name() + "' would have a role that does not exist";
    }
    return grantsOf(user, roles) <= MAX_GRANTS || EtcdNames.isStored(user.name())
        ? ""
        : "the roles of the user '" + user.name() + "' would have over " + MAX_GRANTS + " grants";
  }

  private static int grantsOf(UserRow user, TreeMap<String, RoleRow> roles) {
    int grants = 0;
    for (String name : user.roles()) {
      RoleRow role = roles.get(name);
      grants += role == null ? 0 : role.grants().size();
    }
    return grants;
  }

  private static String problemOfName(String what, String name, Set<String> taken) {
    if (!isName(name) && !EtcdNames.isStored(name)) {
      return "the name of a "
          + what
          + " has 1 to "
          + MAX_NAME_CHARACTERS
          + " of the characters A-Z a-z 0-9 _ . @ -";
    }
    return taken.add(name) ? "" : "there is a " + what + " '" + name + "' already";
  }

  /** Whether this is a valid user or role name. */
  public static boolean isName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c > 'z' || !(Character.isLetterOrDigit(c) || "_.@-".indexOf(c) >= 0)) {
        return false;
      }
    }
    return !name.isEmpty() && name.length() <= MAX_NAME_CHARACTERS;
  }
}
