package io.apexkv.sim.world;

import io.apexkv.sim.event.EndlessRun;

/** Something happened that must never happen. The run ends here. */
public final class Violation extends RuntimeException {

  private static final int PLACES = 8;

  private final String check;

  /**
   * @param check the name of the check that found it
   * @param what the sentence that is not true any more, with its numbers
   */
  public Violation(String check, String what) {
    super(what);
    this.check = check;
  }

  /**
   * An exception is what must never happen.
   *
   * @param check the name of the check that found it
   * @param what where and why, besides the exception's own message
   */
  public Violation(String check, String what, Throwable cause) {
    super(what + ": " + cause.getMessage() + ", at " + place(cause), cause);
    this.check = check;
  }

  /** What has ended a run, as a violation. */
  public static Violation of(RuntimeException end) {
    return switch (end) {
      case Violation violation -> violation;
      case EndlessRun _ -> new Violation(EndlessRun.CHECK, String.valueOf(end.getMessage()));
      default -> new Violation("exception", end.toString(), end);
    };
  }

  /** Where in the code an exception comes from: the innermost places, on one line. */
  private static String place(Throwable cause) {
    StringBuilder text = new StringBuilder();
    StackTraceElement[] trace = cause.getStackTrace();
    for (int i = 0; i < Math.min(PLACES, trace.length); i++) {
      text.append(i == 0 ? "" : " < ").append(trace[i].getFileName());
      text.append(':').append(trace[i].getLineNumber());
    }
    return text.toString();
  }

  /** The name of the check that found it. */
  public String check() {
    return check;
  }
}
