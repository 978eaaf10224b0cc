package io.apexkv.junit;

/**
 * What goes wrong by itself while a test runs. The test's seed decides what, when and for how long.
 */
public enum Faults {
  /** Nothing, unless the test asks for it. */
  NONE,

  /**
   * Answers are lost, servers crash, stand still, lose power or are cut off, for milliseconds or
   * for longer than a request may take. So requests may end with {@link
   * io.apexkv.client.FailedException} or {@link io.apexkv.client.UnknownOutcomeException}. Some
   * writes are applied and lose all their answers. What the test itself has broken stays broken.
   *
   * <p>Single clients are also paused or isolated, often while they hold a lock, and for longer
   * than its time to live.
   */
  ALL
}
