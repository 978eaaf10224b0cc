package io.apexkv.kernel.users;

/** What a {@link Grant} allows. The order is part of the format. */
public enum Right {
  /** To get, compare, scan and watch keys. */
  READ,
  /** To change keys. It includes reading, because a comparison or a sum tells the value. */
  WRITE,
  /** To see metrics, messages, the map, and the state of groups. */
  MONITOR,
  /** To fetch snapshots and the users. So it includes monitoring, and reading every key. */
  BACKUP,
  /** Everything, because whoever changes users can take each right. */
  ADMIN;

  /** Whether it holds for the keys with a prefix, and not for the whole cluster. */
  public boolean isForKeys() {
    return this == READ || this == WRITE;
  }

  boolean includes(Right other) {
    return this == other
        || this == ADMIN
        || (other == READ && (this == WRITE || this == BACKUP))
        || (other == MONITOR && this == BACKUP);
  }
}
