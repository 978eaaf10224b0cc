package io.apexkv.etcd.service;

import io.grpc.Status;

/**
 * The client of an etcd RPC.
 *
 * @param subject the RFC 2253 subject of its verified certificate; else empty
 * @param url the URL at which it reached the endpoint
 * @param needsLeader whether it wants an error instead of waiting for a leader
 * @param token the token from Authenticate; else empty
 * @param needsLogin whether it lacks the default user's permissions, because it is beyond loopback
 */
public record EtcdCaller(
    String subject, String url, boolean needsLeader, String token, boolean needsLogin) {

  public static final Status EXPIRED =
      Status.UNAUTHENTICATED.withDescription("apexkv: the client certificate has expired");

  public EtcdCaller {
    token = token.startsWith("Bearer ") ? token.substring("Bearer ".length()) : token;
  }

  /** A caller that may be the default user. */
  public EtcdCaller(String subject, String url, boolean needsLeader, String token) {
    this(subject, url, needsLeader, token, /* needsLogin= */ false);
  }

  EtcdCaller withToken(String other) {
    return new EtcdCaller(subject, url, needsLeader, other, needsLogin);
  }

  /** A token must not reach a log. */
  @Override
  public String toString() {
    return subject + " at " + url;
  }
}
