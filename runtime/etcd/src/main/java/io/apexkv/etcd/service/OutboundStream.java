package io.apexkv.etcd.service;

import io.grpc.Status;

/** The outbound side of an etcd RPC. Called on the services' thread, and must not block. */
public interface OutboundStream<R> {

  /**
   * Signals demand for one more request. A transport with a single request need not wait for it.
   */
  void askForRequest();

  /** Whether the transport is writable. After false, {@link InboundStream#ready} must follow. */
  boolean isReady();

  void send(R reply);

  /** Called last, unless the transport has already closed the call. */
  void end(Status status);
}
