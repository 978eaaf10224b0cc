package io.apexkv.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.client.credentials.PemFile;
import io.apexkv.client.credentials.Reloading;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Builds a client {@link SSLContext} from PEM files, using only the JDK. */
final class PemSslContexts {

  /** The password of the in-memory key store. */
  private static final char[] PASSWORD = "in memory".toCharArray();

  private PemSslContexts() {}

  static Supplier<SSLContext> reloading(Path caFile) throws IOException {
    return new Reloading<>(List.of(caFile), of(caFile, null), () -> of(caFile, null));
  }

  /** A new certificate is used only within its validity period. */
  static Supplier<SSLContext> reloading(Path caFile, Path certificate, Path key)
      throws IOException {
    return new Reloading<>(
        List.of(caFile, certificate, key),
        of(caFile, certificate, key),
        () -> {
          read("the certificate file", certificate).certificates().get(0).checkValidity();
          return of(caFile, certificate, key);
        });
  }

  private static SSLContext of(Path caFile, Path certificate, Path key) throws IOException {
    PemFile chain = read("the certificate file", certificate);
    PrivateKey privateKey = read("the key file", key).privateKeyOf(chain);
    try {
      KeyStore store = emptyStore();
      store.setKeyEntry(
          "client", privateKey, PASSWORD, chain.certificates().toArray(new Certificate[0]));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, PASSWORD);
      return of(caFile, keys.getKeyManagers());
    } catch (GeneralSecurityException invalid) {
      throw new IOException(
          "'" + key + "' is no key for '" + certificate + "': " + invalid.getMessage(), invalid);
    }
  }

  private static SSLContext of(Path caFile, KeyManager @Nullable [] keys) throws IOException {
    try {
      KeyStore store = emptyStore();
      for (Certificate ca : read("the CA file", caFile).certificates()) {
        store.setCertificateEntry(Integer.toString(store.size()), ca);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(keys, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java has these algorithms", impossible);
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static PemFile read(String role, Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      // PEM is ASCII, so dropping the zero bytes decodes UTF-16 too.
      String text = new String(in.readNBytes(PemFile.MAX_BYTES), ISO_8859_1).replace("\0", "");
      return new PemFile(role, file, text);
    }
  }
}
