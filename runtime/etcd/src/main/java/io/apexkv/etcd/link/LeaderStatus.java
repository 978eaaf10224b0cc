package io.apexkv.etcd.link;

import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.users.UserTable;
import java.util.List;

/**
 * The Raft state and user table reported by the leader of the keyspaces with history.
 *
 * @param askedNanos when the users were requested, by the clock of the services
 * @param cluster a positive hash of the cluster id
 * @param index the commit index
 * @param nodes the addresses of the seeds and of all servers
 */
public record LeaderStatus(
    long askedNanos,
    long cluster,
    long term,
    long index,
    long appliedIndex,
    UserTable users,
    long usersVersion,
    List<String> nodes) {

  LeaderStatus withUsers(UserReport report) {
    return new LeaderStatus(
        askedNanos, cluster, term, index, appliedIndex, report.table(), report.version(), nodes);
  }
}
