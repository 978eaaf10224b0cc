package io.apexkv.etcd.service;

import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;

/** The outbound side of an etcd RPC. Called on the services' thread, and must not block. */
public interface OutboundStream<R> {

  /**
   * Signals demand for one more request. A transport with a single request need not wait for it.
   */
  void askForRequest();

  /** Whether the transport is writable. After false, {@link InboundStream#ready} must follow. */
  boolean isReady();

  /** The time until the caller's deadline, if it has one. */
  default long millisLeft() {
    return Long.MAX_VALUE;
  }

  void send(R reply);

  /**
   * The size of a part of a watch response in this transport's encoding. A part has either the
   * header or events. The sizes of all parts add up to that of the response.
   */
  default long sizeOfPart(WatchResponse part) {
    return part.getSerializedSize();
  }

  /**
   * Starts a reply that is too large to buffer. No other reply may be sent until it is closed.
   *
   * @param totalBytes the serialized size of the reply; for a watch, by {@link #sizeOfPart}
   */
  default ReplyParts sendInParts(int totalBytes) {
    throw new UnsupportedOperationException("this transport takes only whole replies");
  }

  /**
   * Drops the unwritten replies and closes the call, in a way that makes the client retry. Only a
   * transport that buffers replies needs it.
   */
  default void abort() {
    throw new UnsupportedOperationException("this transport buffers no replies");
  }

  /** Like {@link #abort}, unless the client is busy reading other replies of its connection. */
  default void abortIfStalled() {
    abort();
  }

  /** Called last, unless the transport has already closed the call. */
  void end(Status status);
}
