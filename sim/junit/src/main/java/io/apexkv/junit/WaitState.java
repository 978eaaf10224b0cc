package io.apexkv.junit;

import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/** Whether and how a test thread is blocked. */
enum WaitState {
  NOT,
  /** Parked on a latch, a queue or a future, or terminated. */
  PARKED,
  /** In {@link Object#wait}, so it holds a monitor when it resumes. */
  AT_MONITOR,
  /** Waiting only for real time to pass. */
  ASLEEP;

  static WaitState of(Thread thread) {
    if (!thread.isAlive() || LockSupport.getBlocker(thread) != null) {
      return PARKED;
    }
    if (!isWaiting(thread)) {
      return NOT;
    }
    // The state and the stack are not read atomically, so classify by the stack alone.
    return Arrays.stream(thread.getStackTrace())
        .limit(5)
        .map(frame -> of(frame.getClassName() + "." + frame.getMethodName()))
        .filter(waiting -> waiting != NOT)
        .findFirst()
        .orElse(NOT);
  }

  /** Classifies a virtual thread. One that waits to enter a monitor is {@link #AT_MONITOR} too. */
  static WaitState ofTask(Thread thread) {
    if (thread.getState() == Thread.State.BLOCKED) {
      return AT_MONITOR;
    }
    // An unparked thread keeps its blocker until it runs.
    WaitState state = isWaiting(thread) ? of(thread) : NOT;
    return isWaiting(thread) ? state : NOT;
  }

  private static WaitState of(String method) {
    return switch (method) {
      case "java.lang.Object.wait" -> AT_MONITOR;
      case "java.lang.Thread.sleep",
          "java.util.concurrent.locks.LockSupport.park",
          "java.util.concurrent.locks.LockSupport.parkNanos" ->
          ASLEEP;
      default -> NOT;
    };
  }

  /** Much cheaper than {@link #of}. In {@link Object#wait}, a notify makes this false at once. */
  static boolean isWaiting(Thread thread) {
    Thread.State state = thread.getState();
    return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
  }
}
