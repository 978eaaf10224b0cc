package io.apexkv.kernel.users;

/**
 * The names of etcd's users and roles in the user table. For keyspace 7, {@code app} is stored as
 * {@code etcd7.app}, so etcd's root reaches no other user, role or keyspace.
 */
public final class EtcdNames {

  /** The suffix of {@link #authEnabled}. */
  public static final String AUTH_ENABLED = "-auth-enabled";

  private static final String PREFIX = "etcd";

  private EtcdNames() {}

  public static String stored(int keyspace, String name) {
    return PREFIX + keyspace + "." + name;
  }

  /** The name of etcd's root user, and of its role. */
  public static String root(int keyspace) {
    return stored(keyspace, "root");
  }

  /** The name of the empty role that exists while a keyspace's callers must log in. */
  public static String authEnabled(int keyspace) {
    return marker(keyspace, AUTH_ENABLED);
  }

  /** The name of an empty role that marks a state of a keyspace. */
  static String marker(int keyspace, String suffix) {
    return PREFIX + keyspace + suffix;
  }

  /** The keyspace of a marker with this suffix; 0 for any other name. */
  public static int markedKeyspace(String name, String suffix) {
    try {
      return name.startsWith(PREFIX) && name.endsWith(suffix)
          ? Integer.parseInt(name.substring(PREFIX.length(), name.length() - suffix.length()))
          : 0;
    } catch (IllegalArgumentException noNumber) {
      return 0;
    }
  }

  /** Whether a stored name belongs to etcd's users or roles of any keyspace. */
  public static boolean isStored(String name) {
    int at = PREFIX.length();
    while (at < name.length() && name.charAt(at) >= '0' && name.charAt(at) <= '9') {
      at++;
    }
    return name.startsWith(PREFIX) && at > PREFIX.length() && name.startsWith(".", at);
  }
}
