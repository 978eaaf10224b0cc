package io.apexkv.etcd.link;

import io.apexkv.kernel.users.UserTable;

/**
 * The Raft state and user table reported by the leader of the keyspaces with history.
 *
 * @param serial increases with each response
 * @param cluster a positive hash of the cluster id
 * @param index the commit index
 */
public record LeaderStatus(long serial, long cluster, long term, long index, UserTable users) {}
