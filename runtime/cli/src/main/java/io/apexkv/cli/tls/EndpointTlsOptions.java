package io.apexkv.cli.tls;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.admin.tls.NodeFiles;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The TLS options of a server that has clients but no peers, such as the etcd endpoint. */
public final class EndpointTlsOptions {

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description =
          "The server certificate; enables and requires TLS. PEM files are reloaded when"
              + " they change. Default: plaintext.")
  private @Nullable Path certificate;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "The private key of --tls-cert.")
  private @Nullable Path key;

  @Option(
      names = "--tls-client-ca",
      paramLabel = "FILE",
      description =
          "Requires client certificates signed by a CA in this file. The common name"
              + " selects the user. Default: clients beyond loopback must log in.")
  private @Nullable Path clientCaFile;

  /**
   * Reads the files, now and whenever they change. Null for plain text.
   *
   * @throws UserMistake if a file is missing or invalid
   */
  public @Nullable EndpointTls open(boolean admitsRemoteAnonymous) {
    if (certificate == null && key == null && clientCaFile == null) {
      return null;
    }
    return new EndpointTls(NodeFiles.of(certificate, key, clientCaFile), admitsRemoteAnonymous);
  }
}
