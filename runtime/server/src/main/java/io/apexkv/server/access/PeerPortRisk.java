package io.apexkv.server.access;

import java.util.Locale;

/** What etcd's authentication leaves unprotected at the peer port of an {@code as-etcd} member. */
public enum PeerPortRisk {
  /** The port has TLS, or authentication is disabled. */
  NONE(""),
  BYPASS(
      "etcd's authentication is enabled, but anonymous clients can still read and write everything"
          + " at the peer port. To close it, run 'etcdctl auth enable' again. Only peer"
          + " TLS stops a forged peer; see docs/reference/as-etcd.md"),
  FORGED_PEER(
      "the peer port refuses anonymous clients, but without peer TLS whoever reaches it can pose as"
          + " a member, and read and write everything. Use https peer URLs, or a firewall; see"
          + " docs/reference/as-etcd.md");

  private final String warning;

  PeerPortRisk(String warning) {
    this.warning = warning;
  }

  public String warning() {
    return warning;
  }

  /** The name in Redis' INFO and in JSON. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
