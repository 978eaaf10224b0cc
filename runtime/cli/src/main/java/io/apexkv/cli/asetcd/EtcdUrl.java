package io.apexkv.cli.asetcd;

import io.apexkv.client.core.Address;
import io.apexkv.console.command.UserMistake;
import java.util.List;
import java.util.stream.Stream;

/**
 * A URL in one of etcd's flags.
 *
 * @param address "host:port"
 */
record EtcdUrl(boolean hasTls, String address) {
  static EtcdUrl parse(String flag, String text) {
    String address = text.strip().replaceFirst("^https?://", "");
    if (!text.strip().matches("https?://[\\w.:\\[\\]-]+") || Address.problem(address) != null) {
      throw new UserMistake(
          "--" + flag + " has '" + text + "', expected an http or https URL with a port.",
          "Write it like https://10.0.0.1:2379.");
    }
    return new EtcdUrl(text.strip().startsWith("https"), address);
  }

  static List<EtcdUrl> listOf(EtcdFlags flags, String flag, String otherwise) {
    String text = flags.get(flag, otherwise);
    return text.isEmpty()
        ? List.of()
        : Stream.of(text.split(",", -1)).map(url -> parse(flag, url)).distinct().toList();
  }

  String host() {
    return Address.parse(address).host();
  }

  int port() {
    return Address.parse(address).port();
  }

  @Override
  public String toString() {
    return (hasTls ? "https://" : "http://") + address;
  }
}
