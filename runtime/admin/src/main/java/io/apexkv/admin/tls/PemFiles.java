package io.apexkv.admin.tls;

import io.apexkv.client.credentials.PemException;
import io.apexkv.client.credentials.PemFile;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import io.apexkv.server.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Reads certificates and keys. Each method throws a {@link UserMistake} that names the option and
 * the file, and never shows a key.
 */
public final class PemFiles {

  /**
   * A file, and the option that named it.
   *
   * @param option such as "--tls-cert"
   */
  public record Named(String option, Path file) {

    public UserMistake mistake(String why, String remedy) {
      return new UserMistake(option + " is '" + file + "', " + why + ".", remedy);
    }
  }

  private PemFiles() {}

  /** Reads the certificates in a file, and requires at least one. */
  public static List<X509Certificate> certificates(Named named) {
    try {
      return read(named).certificates();
    } catch (PemException invalid) {
      throw new UserMistake(invalid.problem(), invalid.remedy());
    }
  }

  /** Reads a certificate chain, and the private key of its leaf. */
  public static TlsIdentity identity(Named certificate, Named key) {
    try {
      PemFile chain = read(certificate);
      return new TlsIdentity(read(key).privateKeyOf(chain), chain.certificates());
    } catch (PemException invalid) {
      throw new UserMistake(invalid.problem(), invalid.remedy());
    }
  }

  private static PemFile read(Named named) {
    try {
      return new PemFile(
          named.option(), named.file(), TextInput.read(named.file(), PemFile.MAX_BYTES));
    } catch (TextInput.NotText other) {
      throw named.mistake(
          "but " + other.getMessage(),
          "Give a PEM file. openssl converts DER and PKCS #12 to that.");
    } catch (IOException refused) {
      throw named.mistake(
          "which can't be read: " + FileProblem.of(refused),
          "Check the path, and that you may read the file.");
    }
  }
}
