package io.apexkv.kernel;

/** How far a process has come. */
public final class Lifecycle {

  private long bootId;

  /** The log is read. */
  public void recovered(long id) {
    bootId = id;
  }

  /** The {@link BootId}; 0 until the log is read. */
  public long bootId() {
    return bootId;
  }

  /** Whether the log is read. */
  public boolean isRecovered() {
    return bootId != 0;
  }
}
