package io.apexkv.cli.tls;

import io.apexkv.admin.tls.Certificates;
import io.apexkv.admin.tls.PemFiles;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsContexts;
import io.apexkv.server.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import picocli.CommandLine;

/** A folder of certificates for 127.0.0.1, and what nodes and clients make of it. */
public record Keys(CertFolder folder, ClusterKeys cluster) {

  public static Keys make(Path directory) throws IOException {
    CertFolder folder = new CertFolder(directory);
    folder.issueNode(List.of("127.0.0.1"), 30);
    folder.issueClient(CertFolder.CLIENT, 30);
    return new Keys(folder, ClusterKeys.parse(ClusterKeys.generate()));
  }

  public static NodeTlsOptions options(List<String> arguments) {
    return CommandLine.populateCommand(new NodeTlsOptions(), arguments.toArray(String[]::new));
  }

  /** The options for all three files, and these. */
  public List<String> arguments(String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.add("--tls-cert=" + folder.certificate(CertFolder.NODE));
    all.add("--tls-key=" + folder.key(CertFolder.NODE));
    all.add("--tls-client-ca=" + folder.certificate(CertFolder.CA));
    return all;
  }

  public ServerTls ofNode() {
    return options(arguments()).open(cluster);
  }

  TlsIdentity identity(String name) {
    return PemFiles.identity(
        new PemFiles.Named("--cert", folder.certificate(name)),
        new PemFiles.Named("--key", folder.key(name)));
  }

  /** Trusts this folder's authority. */
  SSLContext showing(@Nullable TlsIdentity identity) {
    return TlsContexts.ofClient(identity(CertFolder.CA).chain(), identity);
  }

  public SSLContext ofClient() {
    return showing(identity(CertFolder.CLIENT));
  }

  TlsIdentity clientUntil(Instant expiry) {
    return Certificates.ofClient(identity(CertFolder.CA), "brief", expiry);
  }
}
