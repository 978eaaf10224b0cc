package io.apexkv.kernel;

/** A node's lifecycle state: recovering, serving or stopping. Only the kernel advances it. */
public final class Lifecycle {

  private NodeState state = NodeState.RECOVERING;
  private long bootedNanos;
  private long bootId;

  /** Records the boot time. */
  public void booted(long nowNanos) {
    bootedNanos = nowNanos;
  }

  /** Records that log recovery has finished. */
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

  /** Whether log recovery has finished. A server that has joined also needs the map to serve. */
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
