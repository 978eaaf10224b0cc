package io.apexkv.kernel;

/**
 * The identity of a client connection, as authenticated by the host.
 *
 * @param user {@link #DEFAULT_USER}, {@link #SERVER}, or the id of a user who has logged in
 * @param secret the id of the secret used to log in; else 0, except for {@link #MEMBER} and {@link
 *     #GUEST}
 * @param addressId equal and nonzero for all callers from one address; 0 if it is unknown
 * @param isTranslated whether the host translates the frames from another protocol. The host then
 *     ensures that the client names no hidden key, and checks the keys of a LONG_TXN
 */
public record Principal(int user, long secret, int addressId, boolean isTranslated) {

  /** The user of unauthenticated clients. */
  public static final int DEFAULT_USER = 0;

  /** The width of a {@link #quotaKey}. The low bits of a session id are its owner's quota key. */
  public static final int QUOTA_KEY_BITS = 24;

  /** The bit that is set in all quota keys of the default user. */
  public static final int ANONYMOUS = 1 << (QUOTA_KEY_BITS - 1);

  /** A caller authenticated by the cluster key. It has all permissions and the highest user id. */
  public static final int SERVER = ANONYMOUS - 1;

  /** The principal of a connection that the host has not identified. */
  public static final Principal UNKNOWN = new Principal(DEFAULT_USER, 0, 0, false);

  /**
   * A client in a server's process, on a connection without TLS. It is the default user, but keeps
   * that user's permissions at a {@link io.apexkv.kernel.users.ClosedPort}.
   */
  public static final Principal MEMBER = new Principal(DEFAULT_USER, 1, 0, false);

  /**
   * An anonymous client at a port that is open only because servers need it. It is the default
   * user, but may at most monitor.
   */
  public static final Principal GUEST = new Principal(DEFAULT_USER, 2, 0, false);

  /** One caller may use at most this multiple of the capacity that it leaves free. */
  private static final int MAX_USED_TO_FREE_RATIO = 3;

  /**
   * The quota that watches, sessions, results and fetches count against: by user, else by address.
   */
  public int quotaKey() {
    return user == DEFAULT_USER ? ANONYMOUS | (addressId & SERVER) : user;
  }

  /** Whether this is {@link #MEMBER}, from any address. */
  public boolean isMember() {
    return user == DEFAULT_USER && secret == MEMBER.secret;
  }

  /** Whether this is {@link #GUEST}, from any address. */
  public boolean isGuest() {
    return user == DEFAULT_USER && secret == GUEST.secret;
  }

  /** The quota key of a session's owner. */
  public static int quotaKeyOf(long session) {
    return (int) session & ((1 << QUOTA_KEY_BITS) - 1);
  }

  /** Whether a session is this user's. */
  public boolean owns(long session) {
    return user == DEFAULT_USER ? (session & ANONYMOUS) != 0 : quotaKeyOf(session) == user;
  }

  /** Whether a quota applies. Servers and indistinguishable callers have none. */
  public static boolean isBounded(int quotaKey) {
    return quotaKey != SERVER && quotaKey != ANONYMOUS;
  }

  /** Whether a caller has reached its quota of a resource, and must leave the rest for others. */
  public static boolean isQuotaReached(int quotaKey, long held, long free) {
    return isBounded(quotaKey) && held > 0 && held + 1 > MAX_USED_TO_FREE_RATIO * (free - 1);
  }
}
