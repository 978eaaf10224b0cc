package io.apexkv.junit;

import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/** How a thread of the test waits. */
enum Waiting {
  NOT,
  /** At a latch, a queue or a future, or it has ended. */
  PARKED,
  /** In {@link Object#wait}, so it holds a monitor when it goes on. */
  AT_MONITOR,
  /** Only for real time to pass. */
  ASLEEP;

  static Waiting of(Thread thread) {
    if (!thread.isAlive() || LockSupport.getBlocker(thread) != null) {
      return PARKED;
    }
    if (!isStill(thread)) {
      return NOT;
    }
    // The state and the stack are two looks, so only the stack may say how it waits.
    return Arrays.stream(thread.getStackTrace())
        .limit(5)
        .map(frame -> of(frame.getClassName() + "." + frame.getMethodName()))
        .filter(waiting -> waiting != NOT)
        .findFirst()
        .orElse(NOT);
  }

  private static Waiting of(String method) {
    return switch (method) {
      case "java.lang.Object.wait" -> AT_MONITOR;
      case "java.lang.Thread.sleep",
          "java.util.concurrent.locks.LockSupport.park",
          "java.util.concurrent.locks.LockSupport.parkNanos" ->
          ASLEEP;
      default -> NOT;
    };
  }

  /**
   * Much cheaper than {@link #of}. For a thread in {@link Object#wait}, a notify ends it at once.
   */
  static boolean isStill(Thread thread) {
    Thread.State state = thread.getState();
    return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
  }
}
