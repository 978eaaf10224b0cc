package io.apexkv.server.protocol.redis;

/**
 * What MSET and EXEC do if their keys are in several partitions, and no cross-partition transaction
 * is possible.
 */
public enum RedisAtomicity {
  /** They are refused with CROSSSLOT. */
  WHOLE,
  /** Each partition runs its commands atomically, one partition after the other. */
  PARTITION
}
