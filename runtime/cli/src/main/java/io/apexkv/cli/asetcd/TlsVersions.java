package io.apexkv.cli.asetcd;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.console.command.UserMistake;
import io.apexkv.server.tls.TlsContexts;
import java.util.List;
import java.util.stream.Stream;

/**
 * The TLS versions and cipher suites that etcd's flags allow, by their names in the JDK.
 *
 * @param cipherSuites empty for the default
 */
record TlsVersions(List<String> protocols, List<String> cipherSuites) {

  /** As in Go, the list of cipher suites does not apply to TLS 1.3. */
  private static final List<String> TLS_13_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /** Go's suites with forward secrecy and a sound cipher. The JDK has disabled its other suites. */
  private static final String OFFERED =
      "TLS_ECDHE_(RSA|ECDSA)_WITH_(AES_128_GCM_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256"
          + "|AES_(128|256)_CBC_SHA|AES_128_CBC_SHA256)";

  private static final String OBSOLETE =
      "TLS_RSA_WITH_(AES_128_GCM_SHA256|AES_256_GCM_SHA384|AES_(128|256)_CBC_SHA|AES_128_CBC_SHA256)"
          + "|TLS_(ECDHE_)?RSA_WITH_(RC4_128|3DES_EDE_CBC)_SHA|TLS_ECDHE_ECDSA_WITH_RC4_128_SHA";

  static TlsVersions of(EtcdFlags flags) {
    int min = version(flags, "tls-min-version", "TLS1.2");
    int max = version(flags, "tls-max-version", "TLS1.3");
    if (min > max) {
      throw new UserMistake("--tls-min-version is above --tls-max-version.", "Leave one out.");
    }
    List<String> protocols = EndpointTls.PROTOCOLS.subList(min, max + 1);
    List<String> listed =
        flags.list("cipher-suites", "").stream().map(TlsVersions::standardName).toList();
    if (listed.isEmpty()) {
      return new TlsVersions(protocols, listed);
    }
    if (protocols.getFirst().equals(TlsContexts.PROTOCOL)) {
      throw new UserMistake(
          "--cipher-suites applies only to TLS 1.2, but --tls-min-version is TLS1.3.",
          "Leave one out.");
    }
    if (!protocols.contains(TlsContexts.PROTOCOL)
        && listed.stream().noneMatch(suite -> suite.matches(OFFERED))) {
      throw new UserMistake(
          "--cipher-suites has no suite of TLS 1.2 that ApexKV offers.",
          "Add one with ECDHE and AES, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.");
    }
    return new TlsVersions(
        protocols, Stream.concat(TLS_13_SUITES.stream(), listed.stream()).toList());
  }

  void requirePeerVersion() {
    if (!protocols.contains(TlsContexts.PROTOCOL)) {
      throw new UserMistake(
          "--tls-max-version is TLS1.2, but peers use only TLS 1.3.",
          "Leave it out. Clients can still use TLS 1.2.");
    }
  }

  private static int version(EtcdFlags flags, String flag, String otherwise) {
    String text = flags.get(flag, otherwise);
    int index = List.of("TLS1.2", "TLS1.3").indexOf(text);
    if (index < 0) {
      throw new UserMistake("--" + flag + " is '" + text + "'.", "Give TLS1.2 or TLS1.3.");
    }
    return index;
  }

  private static String standardName(String goName) {
    String name = goName.endsWith("_POLY1305") ? goName + "_SHA256" : goName;
    if (!name.matches(OFFERED) && !name.matches(OBSOLETE) && !TLS_13_SUITES.contains(name)) {
      throw new UserMistake(
          "--cipher-suites has '" + goName + "', which is no cipher suite of etcd.",
          "Use Go's names, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.");
    }
    return name;
  }
}
