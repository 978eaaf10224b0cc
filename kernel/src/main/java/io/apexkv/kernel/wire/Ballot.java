package io.apexkv.kernel.wire;

/** What a voter answers to a candidate. The order is that of the peer protocol. */
public enum Ballot {
  REFUSED,
  GRANTED,
  /**
   * Granted by a replica that may have lost entries which it had acknowledged. Also the pre-vote of
   * a leader that hands over, but cannot give its own vote.
   */
  GRANTED_IN_DOUBT;

  /** The answer of a voter. */
  public static Ballot of(boolean granted, boolean isInDoubt) {
    if (!granted) {
      return REFUSED;
    }
    return isInDoubt ? GRANTED_IN_DOUBT : GRANTED;
  }

  /** Whether the voter is for the candidate. */
  public boolean isGranted() {
    return this != REFUSED;
  }
}
