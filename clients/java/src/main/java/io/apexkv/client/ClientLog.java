package io.apexkv.client;

/** The client's logger. It is created on first use, because logging is slow to initialize. */
final class ClientLog {
  static final System.Logger LOG = System.getLogger("io.apexkv.client");

  private ClientLog() {}
}
