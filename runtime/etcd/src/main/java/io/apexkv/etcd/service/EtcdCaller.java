package io.apexkv.etcd.service;

/**
 * Who makes a call.
 *
 * @param subject of its verified certificate, in the form of RFC 2253; else empty
 * @param url at which it has reached the endpoint
 * @param needsLeader whether it wants an error in place of waiting for a leader
 */
public record EtcdCaller(String subject, String url, boolean needsLeader) {

  public EtcdCaller needingLeader() {
    return new EtcdCaller(subject, url, true);
  }
}
