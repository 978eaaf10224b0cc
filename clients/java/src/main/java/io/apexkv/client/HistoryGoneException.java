package io.apexkv.client;

/**
 * A watch cannot go on, because no node that answers has the changes that it needs. Begin a new
 * watch from now, and then read the keys again.
 */
public final class HistoryGoneException extends ApexException {
  private final long group;
  private final long floor;

  HistoryGoneException(String message, long group, long floor) {
    super(message);
    this.group = group;
    this.floor = floor;
  }

  /** The group whose changes are missing. */
  public long group() {
    return group;
  }

  /** The version after which that group still had a history. Changes up to it may be missing. */
  public long floor() {
    return floor;
  }
}
