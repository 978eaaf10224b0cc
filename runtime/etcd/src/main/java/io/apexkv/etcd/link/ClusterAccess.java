package io.apexkv.etcd.link;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.client.history.HistorySender;
import io.apexkv.kernel.users.UserTable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * What the etcd services need of their cluster. {@link ClusterLink} reaches a real one, and tests a
 * simulated one. Thread-safe, and no method blocks.
 */
public interface ClusterAccess {

  /** Sends a request that is not for a watch. It may overtake an earlier one. */
  void submit(ClientRequest request, Completion completion);

  /** Like {@link #submit} for each request, but cheaper. */
  void submitAll(List<SubmittedRequest> all);

  /** Sends the requests of watches. */
  HistorySender watchSender();

  /** The latest leader status, normally refreshed within a second. */
  LeaderStatus leaderStatus();

  /**
   * Adds a listener for a new {@link #leaderStatus} or {@link #keyspace}. It must not block. Once
   * it has returned, the cluster hears that this endpoint uses the status' user table.
   */
  void onChange(Runnable listener);

  /** Whether the endpoint has its own node, and its cluster lets followers serve reads. */
  boolean readsLocally();

  LeaderTimeouts timeouts();

  /** The keyspace id, which changes if the keyspace is dropped and recreated. */
  int keyspace();

  /** The node that is most likely to answer a stale read during an outage. */
  String lastResponder();

  /** Completes once {@link #leaderStatus} has a user table at least as new as that node's. */
  CompletableFuture<Void> pollUsersAt(String address);

  /**
   * Changes the user table, and completes once the reachable nodes and endpoints use it.
   *
   * @param change runs for each attempt, and may throw
   * @param worker runs whatever blocks
   * @return false after a timeout; the change may still be applied
   */
  CompletableFuture<Boolean> changeUsers(UnaryOperator<UserTable> change, Executor worker);

  /**
   * From when, by the clock of the services, even a paused or partitioned endpoint no longer uses a
   * table from before the completed {@linkplain #changeUsers changes}.
   */
  long oldUsersExpiryNanos();
}
