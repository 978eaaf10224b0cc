package io.apexkv.client;

import java.util.Optional;

/** Chooses where a client connects for a seed, or for an address that a node advertises. */
@FunctionalInterface
public interface AddressTranslator {
  /**
   * Called for each new connection; must not block. If it throws, the connection fails and is
   * retried.
   *
   * @param address "host:port"
   * @return the "host:port" to connect to; empty to treat the node as unreachable for now
   */
  Optional<String> translate(String address);
}
