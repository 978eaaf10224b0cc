package io.apexkv.client.credentials;

import io.apexkv.client.core.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.Stream;

/** Loopback is the only destination to which a secret goes without TLS by default. */
public final class Loopback {

  /** Why a connection is not opened. The caller adds the remedy, in the names of its options. */
  public static final String ONLY = "a token or password is not sent without TLS beyond loopback";

  private Loopback() {}

  /**
   * Whether "host:port" has no loopback address. It may ask a name server. False for an unknown
   * name, so each connection must check its own address too.
   */
  public static boolean excludes(String address) {
    try {
      return Stream.of(InetAddress.getAllByName(Address.parse(address).host()))
          .noneMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException unknown) {
      return false;
    }
  }
}
