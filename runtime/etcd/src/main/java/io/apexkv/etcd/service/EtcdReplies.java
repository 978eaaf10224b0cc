package io.apexkv.etcd.service;

import io.grpc.Status;

/**
 * The way from a call back to its caller. It is used on the services' thread, and must not wait.
 */
public interface EtcdReplies<R> {

  /** The call can take one more request. A port that has only one need not wait for this. */
  void askForRequest();

  /** Whether the caller keeps up. After false, {@link EtcdRequests#ready} must follow. */
  boolean isReady();

  void send(R reply);

  /** Comes last, unless the port has closed the call before. */
  void end(Status status);
}
