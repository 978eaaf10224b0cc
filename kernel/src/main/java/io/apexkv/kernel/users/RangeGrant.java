package io.apexkv.kernel.users;

/**
 * A permission of an etcd role that no {@link Grant} can express. Only the etcd endpoint honours
 * it, in the keyspace that the role's {@linkplain EtcdNames name} has.
 *
 * @param key the first key, one character per byte
 * @param end the exclusive end; empty for one key, and a byte 0 for no upper bound
 */
public record RangeGrant(boolean reads, boolean writes, String key, String end) {}
