package io.apexkv.kernel.cluster;

import io.apexkv.kernel.BootId;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.superblock.Superblock;

/**
 * What this node has heard of another one: its last boot, and how far its log was durable. Neither
 * goes back on a sound disk.
 */
final class HeardPeer {

  private final int node;
  private final boolean cameLater;

  /** Whether it has left the cluster. */
  boolean isGone;

  private long heardBootId;
  private long heardPosition;

  /** The last stranger that came under its id since its last connection; 0 if none did. */
  long strangerBootId;

  /** Which of all accusations that this node must halt was that one's last; 0 if it made none. */
  long lastAccusation;

  /** See {@link HandshakeClaim.Heard#hasAccepted}. It holds until this process ends. */
  boolean hasAccepted;

  // Of the present connection.

  private long bootId;

  /** What was heard before this connection. Frames within one may overtake each other. */
  private long leastPosition;

  private long earlierBootId;
  private String loss = "";
  private boolean isIgnored;

  /** Whether the peer's {@link HandshakeClaim} shows that it means this node when it refuses it. */
  boolean isWitness;

  /** Whether the peer was sent POSITION on this connection, in the current period. */
  boolean hasPosition;

  HeardPeer(Superblock.Voter saved) {
    node = (int) saved.node();
    cameLater = saved.cameLater();
    isGone = saved.isGone();
    heardBootId = saved.heardBootId();
    heardPosition = saved.heardPosition();
  }

  int node() {
    return node;
  }

  /** Whether it is not one of the servers that this node began with. */
  boolean cameLater() {
    return cameLater;
  }

  /** The {@link BootId} of the process that is connected. */
  long bootId() {
    return bootId;
  }

  /** Which start of the peer is connected. */
  long bootCounter() {
    return BootId.counter(bootId);
  }

  /** What was heard and the connected peer lacks, in words; empty if it lacks nothing. */
  String loss() {
    return loss;
  }

  /** A connection came up. A tunnel and a direct connection to one boot can overtake each other. */
  void connected(long newBootId, boolean wasRelayed) {
    if (!wasRelayed || newBootId != bootId) {
      leastPosition = heardPosition;
      earlierBootId = heardBootId;
    }
    bootId = newBootId;
    loss = "";
    hasPosition = false;
    isIgnored = false;
    isWitness = false;
    strangerBootId = 0;
    lastAccusation = 0;
  }

  /**
   * Whether the peer's last boots show a {@link #loss}, which later boots and writes have hidden.
   */
  boolean isAnotherCopy(RecentBoots boots) {
    loss = boots.contradiction(earlierBootId, leastPosition);
    return !loss.isEmpty();
  }

  /** The peer may be a stranger. What it has said must not count against the real server. */
  void disbelieve() {
    isIgnored = true;
    heardBootId = earlierBootId;
    heardPosition = leastPosition;
  }

  /** All that was heard under this id came from a stranger. */
  void forget() {
    heardBootId = 0;
    heardPosition = 0;
    earlierBootId = 0;
    leastPosition = 0;
  }

  /** Whether the frames of this connection are dropped, because the peer may be a stranger. */
  boolean isIgnored() {
    return isIgnored;
  }

  /**
   * Takes note of a frame, unless it shows a {@link #loss}. So the peer's right disk is still
   * welcome here after this node has refused an older one.
   *
   * @return whether it is the first frame of a later boot
   */
  boolean hear(long position) {
    boolean isOtherBoot = bootId != heardBootId;
    long heardCounter = BootId.counter(heardBootId);
    if (isOtherBoot && bootCounter() <= heardCounter) {
      String which = bootCounter() == heardCounter ? "another" : "its";
      loss = "its boot " + heardCounter + ", but this is " + which + " boot " + bootCounter();
      return false;
    }
    if (position < leastPosition) {
      loss = "that its log had " + leastPosition + " blocks, but now it has " + position;
      return false;
    }
    heardBootId = bootId;
    heardPosition = Math.max(heardPosition, position);
    return isOtherBoot;
  }

  /** What a handshake tells. */
  HandshakeClaim.Heard told() {
    return new HandshakeClaim.Heard(node, heardBootId, heardPosition, hasAccepted);
  }

  /** What the superblock keeps. */
  Superblock.Voter row() {
    return new Superblock.Voter(node, heardBootId, heardPosition, cameLater, isGone);
  }

  void audit() {
    Check.that(
        leastPosition <= heardPosition
            && BootId.counter(earlierBootId) <= BootId.counter(heardBootId),
        "what was heard of a peer never goes back",
        node);
  }
}
