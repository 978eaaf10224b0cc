package io.apexkv.cli.asetcd;

import io.apexkv.client.core.Address;
import io.apexkv.console.command.UserMistake;
import io.apexkv.server.node.NodeSettings;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL in one of etcd's flags.
 *
 * @param scheme http, https, unix or unixs
 * @param address "host:port", where the port may be 0; or the path of a Unix socket
 */
record EtcdUrl(String scheme, String address) {
  private static final Pattern TCP = Pattern.compile("(https?)://([\\w.:\\[\\]-]+)");
  private static final Pattern UNIX = Pattern.compile("(unixs?):(?://)?+([^\\p{Cntrl}]+)");

  static EtcdUrl parse(String flag, String text) {
    Matcher unix = UNIX.matcher(text.strip());
    if (unix.matches()) {
      return new EtcdUrl(unix.group(1), unix.group(2));
    }
    Matcher tcp = TCP.matcher(text.strip());
    if (!tcp.matches() || Address.problem(withAnyPort(tcp.group(2))) != null) {
      throw new UserMistake(
          "--" + flag + " has '" + text + "', expected an http or https URL with a port.",
          "Write it like https://10.0.0.1:2379, or like unix:///run/etcd.sock.");
    }
    return new EtcdUrl(tcp.group(1), tcp.group(2));
  }

  static List<EtcdUrl> listOf(EtcdFlags flags, String flag, String otherwise) {
    return flags.list(flag, otherwise).stream().map(url -> parse(flag, url)).distinct().toList();
  }

  private static String withAnyPort(String address) {
    return address.replaceFirst(":0$", ":1");
  }

  boolean hasTls() {
    return scheme.endsWith("s");
  }

  boolean isUnix() {
    return scheme.startsWith("unix");
  }

  boolean isLoopback() {
    return NodeSettings.isLoopback(host());
  }

  String host() {
    return Address.parse(withAnyPort(address)).host();
  }

  int port() {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  EtcdUrl withPort(int port) {
    return new EtcdUrl(scheme, address.replaceFirst("\\d+$", Integer.toString(port)));
  }

  SocketAddress socket() {
    return isUnix() ? UnixDomainSocketAddress.of(address) : new InetSocketAddress(host(), port());
  }

  @Override
  public String toString() {
    return scheme + "://" + address;
  }
}
