package io.apexkv.kernel.users;

/**
 * The answer to GET_USERS.
 *
 * @param version the index of the entry that wrote the table; 0 if none did
 * @param isKept whether the node has this table also after a crash, without any other server
 */
public record UserReport(long version, boolean isKept, UserTable table) {

  /**
   * Whether the node had users, and has no table now: it is still loading it, or a refound has lost
   * it. Such a node admits only the cluster key.
   */
  public boolean isMissing() {
    return version == 0 && !isKept;
  }

  /**
   * Whether the table may stand in for a lost one, and must be stored again. A table that is only
   * not synced yet looks the same; storing that again does no harm.
   */
  public boolean mayBeSubstitute() {
    return !isKept && !table.isDefaultAdmin();
  }
}
