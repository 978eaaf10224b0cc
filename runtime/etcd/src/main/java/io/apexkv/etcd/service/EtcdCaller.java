package io.apexkv.etcd.service;

import io.grpc.Status;

/**
 * The client of an etcd RPC.
 *
 * @param subject the RFC 2253 subject of its verified certificate; else empty
 * @param url the URL at which it reached the endpoint
 * @param needsLeader whether it wants an error instead of waiting for a leader
 */
public record EtcdCaller(String subject, String url, boolean needsLeader) {

  public static final Status EXPIRED =
      Status.UNAUTHENTICATED.withDescription("apexkv: the client certificate has expired");

  public EtcdCaller needingLeader() {
    return new EtcdCaller(subject, url, true);
  }
}
