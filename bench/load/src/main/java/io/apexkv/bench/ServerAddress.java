package io.apexkv.bench;

import io.apexkv.client.core.Address;
import io.apexkv.console.command.UserMistake;
import java.net.InetSocketAddress;

/** Addresses "host:port" that the user gave, or a cluster's members have. */
public final class ServerAddress {

  private ServerAddress() {}

  /**
   * The address for a socket.
   *
   * @throws UserMistake if the text is not an address, or its host has no IP address here
   */
  public static InetSocketAddress resolve(String text) {
    String problem = Address.problem(text);
    if (problem != null) {
      throw new UserMistake(
          problem + ".",
          "Give --servers the addresses of nodes' client ports, separated by commas.");
    }
    Address parsed = Address.parse(text);
    InetSocketAddress address = new InetSocketAddress(parsed.host(), parsed.port());
    if (address.isUnresolved()) {
      throw new UserMistake(
          "this machine can't find the host '" + parsed.host() + "', of the server " + text + ".",
          "Check the name, or use its IP address.");
    }
    return address;
  }
}
