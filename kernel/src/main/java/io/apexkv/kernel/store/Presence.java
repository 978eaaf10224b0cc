package io.apexkv.kernel.store;

/** What {@link Engine#peek} knows about a key without waiting. */
public enum Presence {
  PRESENT,
  ABSENT,
  UNKNOWN
}
