package io.apexkv.kernel.raft;

/**
 * How much room a node has, for values in memory or for its log on disk. Followers tell it in
 * answers to heartbeats.
 */
public final class RoomLevel {

  /** There is room; also taken for granted of a replica that was not heard in this term. */
  public static final int ENOUGH = 0;

  /** Clients may add no more values, but delete some. */
  public static final int SHORT = 1;

  /** The disk takes no entry of a client. */
  public static final int NONE = 2;

  private RoomLevel() {}
}
