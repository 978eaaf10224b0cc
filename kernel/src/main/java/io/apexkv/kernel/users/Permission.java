package io.apexkv.kernel.users;

/** The kind of access that a {@link Grant} allows. The ordinals are part of the format. */
public enum Permission {
  /** To get, compare, scan and watch keys. */
  READ,
  /** To change keys. Includes reading, because a comparison or an increment reveals the value. */
  WRITE,
  /** To see metrics, messages, the map, and the state of groups. */
  MONITOR,
  /** To fetch snapshots and the users. So it includes monitoring, and reading every key. */
  BACKUP,
  /** Everything, because whoever changes users can grant any permission. */
  ADMIN;

  /** Whether this permission applies to a key prefix rather than the whole cluster. */
  public boolean isForKeys() {
    return this == READ || this == WRITE;
  }

  boolean includes(Permission other) {
    return this == other
        || this == ADMIN
        || (other == READ && (this == WRITE || this == BACKUP))
        || (other == MONITOR && this == BACKUP);
  }
}
