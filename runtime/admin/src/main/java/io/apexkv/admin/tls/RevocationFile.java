package io.apexkv.admin.tls;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.server.tls.CertificatePolicy;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A file with certificate revocation lists, in DER or PEM. As in etcd, each check reads it again,
 * and compares only serial numbers: the operator vouches for the file, so its issuer, signature and
 * dates do not matter.
 */
public record RevocationFile(PemFiles.Named named) implements CertificatePolicy.Revocations {

  /** Reads the file once, so that a mistake is reported at the start. */
  public static RevocationFile open(PemFiles.Named named) {
    RevocationFile file = new RevocationFile(named);
    try {
      file.check(List.of());
    } catch (CertificateException invalid) {
      throw new UserMistake(invalid.getMessage() + ".", "Give a CRL in DER or PEM.");
    }
    return file;
  }

  @Override
  public void check(List<X509Certificate> certificates) throws CertificateException {
    for (X509CRL list : read()) {
      for (X509Certificate each : certificates) {
        if (list.getRevokedCertificate(each.getSerialNumber()) != null) {
          throw new CertificateException(
              "the certificate of '" + each.getSubjectX500Principal() + "' is revoked");
        }
      }
    }
  }

  private List<X509CRL> read() throws CertificateException {
    String problem = "it has no revocation list";
    try (InputStream in = new BufferedInputStream(Files.newInputStream(named.file()))) {
      var lists = CertificateFactory.getInstance("X.509").generateCRLs(in);
      if (!lists.isEmpty()) {
        return lists.stream().map(X509CRL.class::cast).toList();
      }
    } catch (IOException refused) {
      problem = FileProblem.of(refused);
    } catch (CRLException damaged) {
      problem = "it is damaged, or no revocation list";
    }
    throw new CertificateException(
        named.option() + " is '" + named.file() + "', which can't be read: " + problem);
  }
}
