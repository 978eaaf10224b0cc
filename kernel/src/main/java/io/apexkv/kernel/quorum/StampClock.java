package io.apexkv.kernel.quorum;

import io.apexkv.kernel.quorum.storage.Stamp;
import java.util.function.LongSupplier;

/**
 * Gives stamps: a hybrid logical clock (Kulkarni et al., OPODIS 2014). Each time is at least the
 * wall clock's, and above all that this server has given or seen.
 *
 * <p>It ignores what is {@linkplain Stamp#isAhead too far ahead}. Otherwise one wrong clock would
 * infect all others.
 */
final class StampClock {
  /** So many eras lie between two boots. */
  private static final int ERAS_OF_BOOT = 16;

  private final int server;
  private final LongSupplier millis;
  private int era;
  private long last;

  StampClock(int server, LongSupplier millis) {
    this.server = server;
    this.millis = millis;
  }

  /** A restart may have set the clock back. */
  void booted(long bootCounter) {
    era = (int) bootCounter * ERAS_OF_BOOT;
  }

  /** What stamps go by. It is the wall clock, unless clocks were set back. */
  long millis() {
    return millis.getAsLong();
  }

  /** The highest time so far. */
  long last() {
    return last;
  }

  /** This server has seen a stamp with this time. */
  void see(long time) {
    if (time > last && !Stamp.isAhead(time, millis())) {
      last = time;
    }
  }

  /** The time of a new write. */
  long next() {
    if (Stamp.isAhead(last, millis())) {
      last = 0; // the wall clock was set back so far that no copy would take the next time
      era++;
    }
    last = Math.max(last + 1, Stamp.time(millis()));
    return last;
  }

  /** The origin of the write that has got the last time. */
  int origin(boolean isTombstone) {
    return Stamp.origin(server, era, isTombstone);
  }
}
