package io.apexkv.kernel.store;

/**
 * The memory that a log entry may occupy permanently. A leader estimates it for admission control,
 * before it appends the entry. One instance is reused.
 */
public final class MemoryDemand {

  /** How much memory must be left for the entry to be accepted. */
  public enum Kind {
    /**
     * None. The entry frees memory, or keeps the cluster or a lock alive. So a full node can
     * recover.
     */
    UPKEEP,
    /** Half of the reserve. A deletion may depend on a session, or on the repair of a copy. */
    HELP,
    /** The whole reserve. */
    VALUE
  }

  private Kind kind = Kind.UPKEEP;
  private int bytes;
  private int slotBytes;

  /** No growth. */
  public MemoryDemand none() {
    return set(Kind.UPKEEP, 0, 0);
  }

  /** One item. */
  public MemoryDemand item(Kind newKind, int keyLength, int valueLength) {
    int itemBytes = Items.bytes(keyLength, valueLength);
    return set(newKind, keyLength + valueLength, itemBytes);
  }

  /** Sets the total size, and the slot size of the largest allocation. */
  public MemoryDemand set(Kind newKind, int newBytes, int newSlotBytes) {
    kind = newKind;
    bytes = newBytes;
    slotBytes = newSlotBytes;
    return this;
  }

  /** Adds a session that begins with this many bytes, or grows to them; 0 if there is none. */
  public MemoryDemand andSession(int sessionBytes) {
    if (sessionBytes > 0 && kind == Kind.UPKEEP) {
      return set(Kind.HELP, bytes + sessionBytes, sessionBytes);
    }
    return set(kind, bytes + sessionBytes, slotBytes);
  }

  public Kind kind() {
    return kind;
  }

  public int bytes() {
    return bytes;
  }

  public int slotBytes() {
    return slotBytes;
  }
}
