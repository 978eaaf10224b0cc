package io.apexkv.kernel.raft;

import io.apexkv.kernel.peer.Outbox;

/** What a leader has heard from one follower in this term, apart from the state of its log. */
final class FollowerHealth {

  private long heardNanos;

  /** Its silence until then may be due to a slow link. */
  private long excusedNanos = Long.MIN_VALUE;

  // What its last answer to a heartbeat said. Until then it has room, and cannot take over.
  private int memoryLevel;
  private int diskLevel;
  private boolean canTakeOver;

  /** It works, but declines to lead. */
  boolean declines;

  /** When it was last found unfit to lead; see {@link Reconfiguration}. */
  private long unfitNanos;

  private long takeoverFailedNanos;

  /** A term of leadership begins. An elected leader has just been heard by a majority. */
  void begin(long nowNanos) {
    heardNanos = nowNanos;
    reported(RoomLevel.ENOUGH, RoomLevel.ENOUGH, false);
    declines = false;
    unfitNanos = nowNanos;
    takeoverFailedNanos = Long.MIN_VALUE;
  }

  void heard(long nowNanos) {
    heardNanos = Math.max(heardNanos, nowNanos);
  }

  /** The leader could neither ask nor listen for so long, so that time is no silence. */
  void missed(long nowNanos, long missedNanos) {
    heardNanos = Math.min(nowNanos, heardNanos + missedNanos);
  }

  void postpone(Outbox outbox, int node, long timeoutNanos) {
    long untilNanos = outbox.postponedNanos(node, heardNanos, timeoutNanos);
    if (untilNanos > aliveNanos() + timeoutNanos) {
      excusedNanos = untilNanos - timeoutNanos;
    }
  }

  /** When it was last heard, or its link was last congested. */
  long aliveNanos() {
    return Math.max(heardNanos, excusedNanos);
  }

  /** Takes an answer to a heartbeat. Returns whether it differs from the last one. */
  boolean reported(int memory, int disk, boolean mayLead) {
    boolean isNews = memory != memoryLevel || disk != diskLevel || mayLead != canTakeOver;
    memoryLevel = memory;
    diskLevel = disk;
    canTakeOver = mayLead;
    return isNews;
  }

  /** Its server was started again, and has to load its state first. */
  void restarted() {
    canTakeOver = false;
    declines = false;
  }

  void foundUnfit(long nowNanos) {
    unfitNanos = nowNanos;
  }

  void takeoverFailed(long nowNanos) {
    takeoverFailedNanos = nowNanos;
  }

  /** When it last answered. */
  long heardNanos() {
    return heardNanos;
  }

  /** A {@link RoomLevel} of its memory for values. */
  int memoryLevel() {
    return memoryLevel;
  }

  /** A {@link RoomLevel} of the disk under its log. */
  int diskLevel() {
    return diskLevel;
  }

  boolean canTakeOver() {
    return canTakeOver;
  }

  /** When a leadership transfer to it last failed; {@link Long#MIN_VALUE} if none did. */
  long takeoverFailedNanos() {
    return takeoverFailedNanos;
  }

  /** Since when nothing has spoken against it as a leader. */
  long fitSinceNanos() {
    return Math.max(unfitNanos, takeoverFailedNanos);
  }
}
