package io.apexkv.server.access;

import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;

/** Why a login has failed. The messages are safe to show to unauthenticated clients. */
public enum LoginFailure {
  WRONG("the token, or the name and password, are wrong"),
  NO_USERS("this cluster has no users and no passwords; connect without them"),
  IN_PLAIN_TEXT("a secret needs TLS, and this one has come in plain text; replace it"),
  NO_CERTIFICATE(
      "this member demands client certificates, so its peer port takes no password; use etcdctl,"
          + " or give the members peer TLS and use a peer certificate"),
  ETCD_TOKEN("etcd's users log in with their password; a token needs a user of 'apex user add'"),
  TOO_EARLY(ErrorWord.sentence(ErrorCause.USERS_LOADING.message())),
  CROWDED("too many passwords wait to be checked; try again, or use a token");

  private final String message;

  LoginFailure(String message) {
    this.message = message;
  }

  public String message() {
    return message;
  }

  /** Whether the same login may succeed later. */
  public boolean isTemporary() {
    return this == TOO_EARLY || this == CROWDED;
  }
}
