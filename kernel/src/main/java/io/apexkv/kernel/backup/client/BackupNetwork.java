package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/** A backup's access to the cluster and to time. No callback runs inside the call that takes it. */
public interface BackupNetwork {

  /**
   * A node's response, or its absence.
   *
   * @param code one of {@link io.apexkv.kernel.wire.ClientAnswer}, {@link #LOST} or {@link
   *     #UNREACHABLE}
   * @param message what to report if the code is not the expected one
   */
  record Response(int code, ByteBuffer payload, String message) {
    /** The connection has failed or was closed, or the request has timed out. */
    public static final int LOST = -1;

    /** The connection could not be opened. */
    public static final int UNREACHABLE = -2;

    /** In place of a response, with {@link #LOST} or {@link #UNREACHABLE}. */
    public static Response none(int code, String message) {
      return new Response(code, ByteBuffer.allocate(0), message);
    }

    String problemAt(String address) {
      return code == UNREACHABLE ? "can't connect to " + address + ": " + message : message;
    }
  }

  /** A connection to one node. Each request gets one response, in request order. */
  interface Connection {
    /** Sends a command whose payload is a row of u64. Not allowed after {@link #close}. */
    void ask(int command, Consumer<Response> then, long... fields);

    void close();
  }

  long nowNanos();

  void after(long delayNanos, Runnable action);

  /** The nodes to ask, in failover order. */
  List<String> addresses();

  /** Starts to connect. The first response reports a failure. */
  Connection connect(String address);

  /** The addresses of all leaders in a node's response to DESCRIBE; null if it is malformed. */
  @Nullable
  List<String> leadersIn(ByteBuffer description, String describingAddress);

  /** A node has sent a file with a wrong checksum. The backup fails over to another node. */
  default void checksumFailed(long group) {}
}
