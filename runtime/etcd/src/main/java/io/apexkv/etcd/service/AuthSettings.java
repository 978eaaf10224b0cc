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
 * @param logsInByCommonName whether a certificate's common name selects etcd's user of that name. A
 *     certificate that was assigned to a user with ./apex always selects that user.
 */
public record AuthSettings(
    boolean isStrict, int bcryptCost, Duration tokenTtl, boolean logsInByCommonName) {

  /** etcd's default. */
  public static final Duration TOKEN_TTL = Duration.ofMinutes(5);

  /** For a separate endpoint. */
  public static final AuthSettings STRICT =
      new AuthSettings(true, Secrets.BCRYPT_COST, TOKEN_TTL, true);

  /** For an endpoint inside a node. */
  public static final AuthSettings LIKE_ETCD =
      new AuthSettings(false, Secrets.BCRYPT_COST, TOKEN_TTL, true);
}
