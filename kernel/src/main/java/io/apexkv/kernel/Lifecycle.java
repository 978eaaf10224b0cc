package io.apexkv.kernel;

/** How far a process has come. Parts read it, and the kernel moves it on. */
public final class Lifecycle {

  private NodeState state = NodeState.RECOVERING;
  private long bootedNanos;
  private long bootId;

  /** The node's first moment. */
  public void booted(long nowNanos) {
    bootedNanos = nowNanos;
  }

  /** The log is read. */
  public void recovered(long id) {
    bootId = id;
  }

  /** The node admits requests from now on, unless it was told to stop. */
  public void serve() {
    state = state == NodeState.RECOVERING ? NodeState.SERVING : state;
  }

  /** The node admits nothing new from now on. */
  public void stop() {
    state = NodeState.STOPPING;
  }

  public NodeState state() {
    return state;
  }

  public boolean isServing() {
    return state == NodeState.SERVING;
  }

  /** Whether the log is read. A server that has joined serves only when it has the map, too. */
  public boolean isRecovered() {
    return bootId != 0;
  }

  /** The {@link BootId}; 0 until the log is read. */
  public long bootId() {
    return bootId;
  }

  public long bootCounter() {
    return BootId.counter(bootId);
  }

  public long uptimeNanos(long nowNanos) {
    return nowNanos - bootedNanos;
  }

  /** The error for a request that comes while the node does not serve. */
  public String refusal() {
    if (state == NodeState.STOPPING) {
      return "STOPPING: this node is about to stop";
    }
    return isRecovered()
        ? "RECOVERING: this node has joined the cluster, and waits for its map"
        : "RECOVERING: this node still reads its log";
  }
}
