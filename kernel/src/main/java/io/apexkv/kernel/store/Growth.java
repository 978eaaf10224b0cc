package io.apexkv.kernel.store;

/**
 * The memory that an entry may take for good, as its leader judges before it appends the entry. One
 * instance is used again and again.
 */
public final class Growth {

  /** How much memory must be left for the entry to be accepted. */
  public enum Kind {
    /**
     * None. The entry frees memory, or it is one that the cluster or a lock needs to go on. So full
     * memory is never for ever.
     */
    UPKEEP,
    /** Half of the reserve. Sessions and the repair of copies come before a deletion can. */
    HELP,
    /** The whole reserve. */
    VALUE
  }

  private Kind kind = Kind.UPKEEP;
  private int bytes;
  private int slotBytes;

  /** No growth. */
  public Growth none() {
    return set(Kind.UPKEEP, 0, 0);
  }

  /** One item. */
  public Growth item(Kind newKind, int keyLength, int valueLength) {
    int itemBytes = Items.bytes(keyLength, valueLength);
    return set(newKind, keyLength + valueLength, itemBytes);
  }

  /** So many bytes in all, of which the longest piece needs a slot of {@code newSlotBytes}. */
  public Growth set(Kind newKind, int newBytes, int newSlotBytes) {
    kind = newKind;
    bytes = newBytes;
    slotBytes = newSlotBytes;
    return this;
  }

  /** Adds a session that begins with so many bytes, or grows to them; 0 if there is none. */
  public Growth andSession(int sessionBytes) {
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
