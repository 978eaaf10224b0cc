package io.apexkv.admin;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import java.util.HashSet;
import java.util.Set;

/**
 * Refuses changes of the user table that would admit somebody by accident. It judges only the
 * change, so a table that is too open already can still be repaired step by step.
 */
public final class WideningCheck {

  private WideningCheck() {}

  /**
   * @param ownsPorts whether {@code as-etcd} makes the ports follow the change by itself
   * @throws UserMistake if the change is unsafe
   */
  public static void ofChange(UserTable last, UserTable next, boolean ownsPorts) {
    ofCertificates(last, next);
    if (!ownsPorts) {
      ofEtcdAuth(last, next);
    }
  }

  /** A certificate that loses its user becomes the default user, or etcd's user of its name. */
  private static void ofCertificates(UserTable last, UserTable next) {
    Set<Secret> kept = new HashSet<>();
    next.users().forEach(user -> kept.addAll(user.secrets()));
    for (UserRow user : last.users()) {
      for (Secret secret : user.secrets()) {
        if (secret.kind() == Secret.Kind.CERTIFICATE && !kept.contains(secret)) {
          requireNoGain(secret.text(), user, last.permissionsOf(user), next);
        }
      }
    }
  }

  private static void requireNoGain(String name, UserRow user, Permissions had, UserTable next) {
    String keepIt =
        "To lock it out, keep it with its user, and revoke that user's roles: 'apex user revoke "
            + user.name()
            + " ROLE'.";
    Permissions ofDefault = next.permissionsOf(Principal.UNKNOWN);
    if (ofDefault.isUnlimited() || !had.covers(ofDefault)) {
      throw new UserMistake(
          "the certificate '" + name + "' would get the permissions of the user 'default'.",
          keepIt
              + " Or give each client a user, and run 'apex user revoke default admin' first. "
              + UserMistake.UNCHANGED);
    }
    for (UserRow other : next.users()) {
      boolean isNamesake =
          EtcdNames.isStored(other.name())
              && other.name().substring(other.name().indexOf('.') + 1).equals(name);
      if (isNamesake && other.id() != user.id()) {
        throw new UserMistake(
            "the certificate '" + name + "' would log in as the user '" + other.name() + "'.",
            keepIt + " " + UserMistake.UNCHANGED);
      }
    }
  }

  /** The nodes' ports must refuse the callers that etcd's authentication refuses. */
  private static void ofEtcdAuth(UserTable last, UserTable next) {
    for (RoleRow role : next.roles()) {
      int keyspace = EtcdNames.markedKeyspace(role.name(), EtcdNames.AUTH_ENABLED);
      if (keyspace != 0 && isBypassed(next, keyspace) && !last.bypassesEtcdAuth(keyspace)) {
        throw last.hasEtcdAuth(keyspace)
            ? bypass(
                "Disable that first: 'etcdctl auth disable', or 'apex role remove "
                    + role.name()
                    + "'.")
            : restrictDefault();
      }
    }
  }

  /**
   * For the start of an endpoint outside {@code as-etcd}. 0.3.0 has enabled authentication there
   * without protecting the nodes' ports.
   *
   * @throws UserMistake if these still admit the callers that the endpoint would refuse
   */
  public static void ofEndpoint(UserTable users, int keyspace) {
    if (isBypassed(users, keyspace)) {
      throw new UserMistake(
          "etcd's authentication is enabled, but the nodes' ports serve its keys to the user"
              + " 'default'.",
          "With peer TLS, give each client a user, and run 'apex user revoke default admin'."
              + " Without it, run \"apex role grant "
              + new ClosedPort(keyspace).role()
              + " write ''\". Until then, a node starts only without --etcd-port. See"
              + " docs/reference/etcd.md.");
    }
  }

  /** An import leaves the marker of a dropped keyspace, but not its root. */
  private static boolean isBypassed(UserTable users, int keyspace) {
    return users.userNamed(EtcdNames.root(keyspace)) != null && users.bypassesEtcdAuth(keyspace);
  }

  /** The refusal of etcd's authentication on nodes whose default user reaches its keys. */
  public static UserMistake restrictDefault() {
    return bypass(
        "Give each client a user, and run 'apex user revoke default admin' first; see"
            + " docs/guides/users.md.");
  }

  /** The refusal of a change that would leave etcd's authentication without effect. */
  public static UserMistake bypass(String remedy) {
    return new UserMistake(
        "the nodes' ports would let the user 'default' bypass etcd's authentication.",
        remedy + " " + UserMistake.UNCHANGED);
  }
}
