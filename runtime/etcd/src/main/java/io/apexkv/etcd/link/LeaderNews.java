package io.apexkv.etcd.link;

import io.apexkv.kernel.users.UserTable;

/**
 * What the leader of the keyspaces with history has told.
 *
 * @param serial rises with each answer
 * @param cluster stands for the cluster's id; positive
 * @param index of the last committed entry
 */
public record LeaderNews(long serial, long cluster, long term, long index, UserTable users) {}
