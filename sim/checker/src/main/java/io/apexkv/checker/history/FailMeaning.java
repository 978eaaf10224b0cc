package io.apexkv.checker.history;

/** What {@code :fail} means in Jepsen's formats. In JSON lines it always means "not applied". */
public enum FailMeaning {
  /** As in Jepsen and Knossos: the operation did not happen, and nothing else is known. */
  NOT_APPLIED,
  /**
   * A cas that failed without an error found another value than the expected one. A failure whose
   * value is a keyword, such as {@code :timed-out}, has an unknown outcome.
   */
  STRICT
}
