package io.apexkv.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.base.Nullable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Makes a client's context of PEM files, with nothing but the platform. */
final class PemContext {

  /** Of a store that exists only in memory. */
  private static final char[] PASSWORD = "in memory".toCharArray();

  private PemContext() {}

  static SSLContext of(Path authorities) throws IOException {
    return of(authorities, null);
  }

  static SSLContext of(Path authorities, Path certificate, Path key) throws IOException {
    List<Certificate> chain = certificates(certificate);
    try {
      KeyStore store = emptyStore();
      store.setKeyEntry(
          "client", key(key, chain.get(0)), PASSWORD, chain.toArray(new Certificate[0]));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, PASSWORD);
      return of(authorities, keys.getKeyManagers());
    } catch (GeneralSecurityException invalid) {
      throw new IOException(
          "'" + key + "' is no key for '" + certificate + "': " + invalid.getMessage(), invalid);
    }
  }

  private static SSLContext of(Path authorities, KeyManager @Nullable [] keys) throws IOException {
    try {
      KeyStore store = emptyStore();
      for (Certificate authority : certificates(authorities)) {
        store.setCertificateEntry(Integer.toString(store.size()), authority);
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

  private static List<Certificate> certificates(Path file) throws IOException {
    List<Certificate> certificates = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (byte[] block : blocks(file, "CERTIFICATE", "Give a PEM file, saved as UTF-8.")) {
        certificates.add(factory.generateCertificate(new ByteArrayInputStream(block)));
      }
    } catch (GeneralSecurityException invalid) {
      throw new IOException("'" + file + "' has a damaged certificate. Copy it again.", invalid);
    }
    return certificates;
  }

  private static PrivateKey key(Path file, Certificate certificate)
      throws IOException, GeneralSecurityException {
    String remedy = "To convert or decrypt a key: openssl pkcs8 -topk8 -nocrypt -in FILE";
    return KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(blocks(file, "PRIVATE KEY", remedy).get(0)));
  }

  /** At least one. Text around the blocks does not matter. */
  private static List<byte[]> blocks(Path file, String label, String remedy) throws IOException {
    String begin = "-----BEGIN " + label + "-----";
    Matcher block =
        Pattern.compile(begin + "([^-]*)-----END").matcher(Files.readString(file, ISO_8859_1));
    List<byte[]> blocks = new ArrayList<>();
    try {
      while (block.find()) {
        blocks.add(Base64.getMimeDecoder().decode(block.group(1)));
      }
    } catch (IllegalArgumentException invalid) {
      throw new IOException("'" + file + "' is damaged. Copy it again.", invalid);
    }
    if (blocks.isEmpty()) {
      throw new IOException("'" + file + "' has no whole block " + begin + ". " + remedy);
    }
    return blocks;
  }
}
