package io.apexkv.server.access;

import java.util.Locale;

/** What etcd's authentication leaves unprotected at the peer port of an {@code as-etcd} member. */
public enum PeerPortRisk {
  /** The port is protected, or authentication is disabled. */
  NONE(""),
  BYPASS(
      "an earlier release has enabled etcd's authentication, and left its keys open at the nodes'"
          + " ports. To close them, run 'etcdctl auth enable' again; see docs/reference/etcd.md"),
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
