package io.apexkv.client;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * A client's TLS configuration: TLS 1.3, with no fallback to plaintext. A node's certificate must
 * match the dialled host, even if the client learned that host from another node.
 *
 * <pre>{@code
 * ClientTls tls = ClientTls.fromPem(Path.of("ca.pem"), Path.of("client.pem"), Path.of("client-key.pem"));
 * ApexClient client = ApexClient.builder("10.0.0.1:7001").tls(tls).build();
 * }</pre>
 */
public final class ClientTls {

  private final Supplier<SSLContext> context;
  private final @Nullable String serverName;

  private ClientTls(Supplier<SSLContext> context, @Nullable String serverName) {
    this.context = context;
    this.serverName = serverName;
  }

  /** Uses the JVM's default trust store and key store. */
  public static ClientTls platform() {
    try {
      return of(SSLContext.getDefault());
    } catch (NoSuchAlgorithmException invalid) {
      throw new IllegalStateException("the javax.net.ssl properties are invalid", invalid);
    }
  }

  /** Uses a custom context, whose keys and CAs may be rotated while the client runs. */
  public static ClientTls of(SSLContext context) {
    return from(() -> context);
  }

  /** Asks for the context of each new connection. The supplier must neither block nor throw. */
  public static ClientTls from(Supplier<SSLContext> context) {
    return new ClientTls(context, null);
  }

  /**
   * Trusts the authorities in a PEM file, and shows no certificate. New connections reload changed
   * files. While the files are invalid, the last valid ones stay in use.
   *
   * @throws IOException with a sentence for the user if the file is not usable
   */
  public static ClientTls fromPem(Path authorities) throws IOException {
    return from(PemSslContexts.reloading(authorities));
  }

  /**
   * The same with a certificate of the client.
   *
   * @param key unencrypted, in PKCS #8, PKCS #1 or SEC 1; may be the same file as the certificate
   */
  public static ClientTls fromPem(Path authorities, Path certificate, Path key) throws IOException {
    return from(PemSslContexts.reloading(authorities, certificate, key));
  }

  /** Returns a copy that verifies node certificates against this name, not the dialled host. */
  public ClientTls withServerName(String name) {
    return new ClientTls(context, name);
  }

  SSLEngine engine(String host, int port) {
    SSLEngine engine = context.get().createSSLEngine(serverName == null ? host : serverName, port);
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3"});
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return engine;
  }
}
