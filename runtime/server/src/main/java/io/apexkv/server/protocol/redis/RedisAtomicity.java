package io.apexkv.server.protocol.redis;

/** What the Redis port guarantees for keys of several partitions. */
public enum RedisAtomicity {
  /** A command is atomic or fails, and a connection's commands take effect in order. */
  WHOLE,
  /** A command that cannot be atomic is split, and order holds only within each partition. */
  PARTITION
}
