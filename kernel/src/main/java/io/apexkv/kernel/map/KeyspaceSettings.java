package io.apexkv.kernel.map;

/**
 * What a quorum keyspace is made with. None of it changes later.
 *
 * @param name 1 to 32 ASCII letters, digits, '-' and '_'
 * @param copies N: servers that hold each key, 1 to 9
 * @param read R: copies that must answer a read
 * @param write W: copies that must store a write; {@code read + write > copies}
 * @param isSloppy whether other servers stand in for copies that are away
 * @param graceMillis the least age of a tombstone that is forgotten
 */
public record KeyspaceSettings(
    String name, int copies, int read, int write, boolean isSloppy, long graceMillis) {
  /** The name of the linearizable keyspace, which every cluster has. */
  public static final String DEFAULT_NAME = "default";

  public static final int MAX_NAME_LENGTH = 32;
  public static final long DEFAULT_GRACE_MILLIS = 60_000;
  public static final long MIN_GRACE_MILLIS = 100;

  /** A year. */
  public static final long MAX_GRACE_MILLIS = 365L * 24 * 3_600_000;

  /** What is wrong with these settings, and what to do; empty if nothing is. */
  public String problem() {
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH || !MapRules.consistsOf(name, "-_")) {
      return "the name is invalid; expected 1 to 32 ASCII letters, digits, '-' and '_'";
    }
    if (name.equals(DEFAULT_NAME) || name.equals("0")) { // Redis clients select it by this number
      return "'" + name + "' is the linearizable keyspace; choose another name";
    }
    if (copies < 1 || copies > ClusterMap.Policy.MAX_COPIES) {
      return "expected 1 to " + ClusterMap.Policy.MAX_COPIES + " copies, but got " + copies;
    }
    if (Math.min(read, write) < 1 || Math.max(read, write) > copies) {
      return "expected R and W from 1 to " + copies + ", but got R = " + read + " and W = " + write;
    }
    if (read + write <= copies) {
      return "W + R must be more than the "
          + copies
          + " copies, or a read could miss a write; raise --read or --write";
    }
    if (graceMillis < MIN_GRACE_MILLIS || graceMillis > MAX_GRACE_MILLIS) {
      return "expected a grace time from 100 ms to a year, but got " + graceMillis + " ms";
    }
    return "";
  }
}
