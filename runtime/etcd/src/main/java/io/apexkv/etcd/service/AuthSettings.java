package io.apexkv.etcd.service;

import io.apexkv.server.access.Secrets;
import java.time.Duration;

/**
 * How an endpoint treats etcd's users.
 *
 * @param isStrict whether they have the stricter rules of the cluster's own users: a user with only
 *     some keys sees only its own leases, and a stream ends with any permission or its password
 * @param bcryptCost the cost of new password hashes
 * @param tokenTtl how long an unused token stays valid; zero for ever
 * @param commonNames where a certificate's common name selects etcd's user of that name. A
 *     certificate that was assigned to a user with ./apex always selects that user.
 */
public record AuthSettings(
    boolean isStrict, int bcryptCost, Duration tokenTtl, CommonNames commonNames) {

  /** The protocols in which a common name logs in. */
  public enum CommonNames {
    NEVER,
    /** As in etcd. A browser presents its certificate for any web page that calls the gateway. */
    GRPC,
    GRPC_AND_JSON
  }

  /** For a separate endpoint. */
  public static final AuthSettings STRICT =
      new AuthSettings(true, Secrets.BCRYPT_COST, Duration.ZERO, CommonNames.GRPC_AND_JSON);

  /** For an endpoint inside a node. */
  public static final AuthSettings LIKE_ETCD =
      new AuthSettings(false, Secrets.BCRYPT_COST, Duration.ZERO, CommonNames.GRPC_AND_JSON);

  boolean logsInByCommonName(EtcdCaller caller) {
    return caller.isJson()
        ? commonNames == CommonNames.GRPC_AND_JSON
        : commonNames != CommonNames.NEVER;
  }
}
