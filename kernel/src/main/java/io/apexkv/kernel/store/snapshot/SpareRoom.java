package io.apexkv.kernel.store.snapshot;

/**
 * How much larger than its payload a group's next snapshot file is made: a quarter, but more if the
 * data grows fast, and less if the disk is nearly full.
 */
final class SpareRoom {

  private static final int USUAL_PERCENT = 25;
  private static final int MOST_PERCENT = 100;

  private int percent = USUAL_PERCENT;
  private boolean wasRefused;

  /** The payload and the room for its growth. */
  long with(long payloadBytes) {
    return with(payloadBytes, percent);
  }

  /** The same where nothing is known of the growth. */
  static long usuallyWith(long payloadBytes) {
    return with(payloadBytes, USUAL_PERCENT);
  }

  private static long with(long payloadBytes, int percent) {
    return payloadBytes + payloadBytes * percent / 100;
  }

  /** The data outgrew a file while that was made. */
  void outgrown() {
    percent = wasRefused ? Math.min(MOST_PERCENT, 2 * percent + 1) : MOST_PERCENT;
  }

  /** The disk had no room for a file. */
  void refused() {
    percent /= 4;
    wasRefused = true;
  }

  boolean wasRefused() {
    return wasRefused;
  }
}
