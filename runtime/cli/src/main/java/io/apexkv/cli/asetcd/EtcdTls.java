package io.apexkv.cli.asetcd;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.admin.tls.NodeFiles;
import io.apexkv.admin.tls.PemFiles;
import io.apexkv.admin.tls.RevocationFile;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.console.command.OutputFileCheck;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.disk.FileWrites;
import io.apexkv.server.tls.CertificatePolicy;
import io.apexkv.server.tls.PeerPolicy;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Translates etcd's TLS flags for one side of a member: its clients, or its peers. A flag that
 * keeps callers out is refused if it can have no effect.
 *
 * @param side "client" or "peer"
 * @param urls the side's listen URLs
 * @param plain those that serve the API without TLS
 */
record EtcdTls(
    EtcdFlags flags, Path directory, String side, List<EtcdUrl> urls, List<EtcdUrl> plain) {

  /** Null if no URL has TLS. */
  @Nullable
  EndpointTls ofClients(TlsVersions versions) {
    if (!hasTls()) {
      requireNoRestriction();
      ignoreFiles("the client URLs have no TLS");
      return null;
    }
    return new EndpointTls(files(), policy(), versions.protocols(), versions.cipherSuites());
  }

  /** As in etcd, a member with an http URL uses its certificate for peers that have https. */
  ServerTls ofPeers(TlsVersions versions, @Nullable EndpointTls clients) {
    if (hasTls()) {
      return ofPeers(versions, clients, TlsMode.REQUIRE);
    }
    requireNoRestriction();
    try {
      return ofPeers(versions, clients, TlsMode.PREFER);
    } catch (UserMistake unusable) {
      ignoreFiles(
          "the peer URLs have no TLS, and "
              + String.valueOf(unusable.getMessage()).replaceFirst("\\.$", ""));
      return ServerTls.NONE;
    }
  }

  private ServerTls ofPeers(TlsVersions versions, @Nullable EndpointTls clients, TlsMode mode) {
    NodeFiles files = files();
    versions.requirePeerVersion();
    ServerTls tls =
        new ServerTls(
            files.read(),
            new PeerPolicy(
                policy(),
                !flags.isSet("peer-skip-client-san-verification"),
                clients == null ? List::of : clients::clientCas),
            mode);
    files.watch(tls);
    return tls;
  }

  private CertificatePolicy policy() {
    String list = side + "-crl-file";
    return new CertificatePolicy(
        flags.list(side + "-cert-allowed-cn", ""),
        flags.list(side + "-cert-allowed-hostname", ""),
        flags.isSet(list) ? RevocationFile.open(file(list)) : null);
  }

  private boolean hasTls() {
    return urls.stream().anyMatch(EtcdUrl::hasTls);
  }

  private String prefix() {
    return side.equals("peer") ? "peer-" : "";
  }

  /** The first flag that keeps callers out. */
  private Optional<String> restriction() {
    return Stream.of(
            prefix() + "client-cert-auth",
            side + "-cert-allowed-cn",
            side + "-cert-allowed-hostname",
            side + "-crl-file")
        .filter(flags::isSet)
        .findFirst();
  }

  private void requireNoRestriction() {
    Optional<String> restriction = restriction();
    if (restriction.isPresent()) {
      throw new UserMistake(
          "--" + restriction.get() + " is set, but its listen URLs use http.",
          "Use https, or leave the flag out until you do.");
    }
  }

  private void ignoreFiles(String reason) {
    Stream.of("cert-file", "key-file", "trusted-ca-file", "auto-tls", "client-cert-file")
        .forEach(flag -> flags.ignore(prefix() + flag, reason));
  }

  /** The files are read here first, so that errors name etcd's flags. */
  private NodeFiles files() {
    boolean isPeer = side.equals("peer");
    String prefix = prefix();
    String caFlag = prefix + "trusted-ca-file";
    Optional<String> restriction = restriction();
    if (restriction.isPresent()) {
      plain.forEach(url -> flags.ignore(restriction.get(), "only at " + url));
    }
    boolean isGenerated =
        flags.isSet(prefix + "auto-tls")
            && !flags.isSet(prefix + "cert-file")
            && !flags.isSet(prefix + "key-file");
    boolean isMutual = restriction.isPresent() || flags.isSet(caFlag);
    if (isPeer && isGenerated && isMutual) {
      throw new UserMistake(
          "--peer-auto-tls verifies no certificate, but --"
              + restriction.orElse(caFlag)
              + " is set.",
          "Give --peer-cert-file and --peer-key-file, or leave that flag out.");
    }
    Path ca = isMutual || (isPeer && !isGenerated) ? trusted(caFlag) : null;
    NodeFiles own = isGenerated ? generate() : pair(prefix);
    boolean dialsWithOther =
        isPeer && (flags.isSet("peer-client-cert-file") || flags.isSet("peer-client-key-file"));
    NodeFiles dialling = dialsWithOther ? pair("peer-client-") : own;
    return new NodeFiles(own.certificate(), own.key(), ca, dialling.certificate(), dialling.key());
  }

  private Path trusted(String flag) {
    PemFiles.certificates(file(flag));
    return file(flag).file();
  }

  private NodeFiles pair(String prefix) {
    PemFiles.Named certificate = file(prefix + "cert-file");
    PemFiles.Named key = file(prefix + "key-file");
    PemFiles.identity(certificate, key);
    return new NodeFiles(certificate.file(), key.file(), null);
  }

  private NodeFiles generate() {
    CertFolder folder = new CertFolder(directory.resolve("fixtures").resolve(side));
    List<String> hosts =
        urls.stream().map(url -> url.isUnix() ? "localhost" : url.host()).distinct().toList();
    int years = Math.min(flags.number("self-signed-cert-validity", 1), 1000);
    try {
      FileWrites.createDirectories(
          folder.folder(),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      folder.keepSelfSigned("cert", hosts, Duration.ofDays(365L * years));
    } catch (IOException refused) {
      throw OutputFileCheck.unwritable("--data-dir", directory, refused);
    }
    // A directory of etcd may have a certificate already, whose key has another name.
    Path key = Files.exists(folder.key("cert")) ? folder.key("cert") : folder.certificate("key");
    return new NodeFiles(folder.certificate("cert"), key, null);
  }

  private PemFiles.Named file(String flag) {
    if (!flags.isSet(flag)) {
      throw new UserMistake("these TLS settings need --" + flag + ".", "Give its PEM file.");
    }
    return new PemFiles.Named("--" + flag, Path.of(flags.get(flag, "")));
  }
}
