package io.apexkv.kernel.wire;

/**
 * The last election in which a replica asked for votes, since its node was started.
 *
 * @param term 0 if there was none
 * @param formerLeader the server that it had followed last; 0 if none
 * @param beganNanos by its node's clock; in a {@link GroupReport}, how long ago that was
 */
public record LastCampaign(long term, Cause cause, int formerLeader, long beganNanos) {

  /** Why a replica campaigned. */
  public enum Cause {
    /** It heard no leader for an election timeout. */
    SILENCE,
    /** The connection to its leader closed. */
    DISCONNECTION,
    /** Its leader asked it to take over. */
    HAND_OVER
  }

  public static final LastCampaign NONE = new LastCampaign(0, Cause.SILENCE, 0, 0);
}
