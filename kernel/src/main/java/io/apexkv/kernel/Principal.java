package io.apexkv.kernel;

/**
 * Whom a host has found at the other end of a client's connection.
 *
 * @param user {@link #DEFAULT_USER}, {@link #SERVER}, or the id of a user who has logged in
 * @param secret the id of the secret with which that user did; else 0
 * @param place equal for the callers of one address, and not 0; 0 if the host knows none
 * @param isTranslated whether the host makes its frames from those of another protocol. Then the
 *     host sees to it that the client names no hidden key, and checks the keys of a LONG_TXN
 */
public record Principal(int user, long secret, int place, boolean isTranslated) {

  /** Whoever has not logged in. */
  public static final int DEFAULT_USER = 0;

  /** The bits of a {@link #share}. The id of a session ends with that of its owner. */
  public static final int SHARE_BITS = 24;

  /** The bit that all shares of the default user have. */
  public static final int ANONYMOUS = 1 << (SHARE_BITS - 1);

  /** Whoever has proved the cluster key. It may do everything, and is above the id of each user. */
  public static final int SERVER = ANONYMOUS - 1;

  /** Of a connection about which the host has said nothing. */
  public static final Principal UNKNOWN = new Principal(DEFAULT_USER, 0, 0, false);

  /** One share may take so many times what it leaves free. */
  private static final int TIMES_THE_REST = 3;

  /** For whom its watches, sessions, results and fetches count: its user, or else its place. */
  public int share() {
    return user == DEFAULT_USER ? ANONYMOUS | (place & SERVER) : user;
  }

  /** The share of a session's owner. */
  public static int shareOf(long session) {
    return (int) session & ((1 << SHARE_BITS) - 1);
  }

  /** Whether a session is this user's. */
  public boolean owns(long session) {
    return user == DEFAULT_USER ? (session & ANONYMOUS) != 0 : shareOf(session) == user;
  }

  /** Whether a share has a bound. Servers have none, nor callers that can't be told apart. */
  public static boolean isBounded(int share) {
    return share != SERVER && share != ANONYMOUS;
  }

  /** Whether a share must take no more of something, so that others still find some. */
  public static boolean hasEnough(int share, long held, long free) {
    return isBounded(share) && held > 0 && held + 1 > TIMES_THE_REST * (free - 1);
  }
}
