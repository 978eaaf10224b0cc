package io.apexkv.cli.tls;

import static io.apexkv.cli.ApexRun.apex;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.tls.CertificateReloader;
import io.apexkv.admin.tls.Certificates;
import io.apexkv.admin.tls.ClusterKeyCertificate;
import io.apexkv.admin.tls.NodeFiles;
import io.apexkv.client.ClientTls;
import io.apexkv.console.command.UserMistake;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsIdentity;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Options and files, without a node. */
class TlsFilesTest {

  @TempDir Path temporary;
  private Keys keys;
  private Path certificate;
  private Path key;

  @BeforeEach
  void make() throws IOException {
    keys = Keys.make(temporary.resolve("tls"));
    certificate = keys.folder().certificate("node");
    key = keys.folder().key("node");
  }

  private static void assertMistake(String words, Executable attempt) {
    String said = assertThrows(UserMistake.class, attempt).paragraph();
    assertTrue(said.contains(words), said);
  }

  @Test
  void filesAreReadAsPeopleSaveThem() throws IOException {
    TlsIdentity expected = keys.identity("node");
    String both = "Bag Attributes\n" + Files.readString(key) + Files.readString(certificate);
    Files.writeString(key, both.replace("\n", " \r\n"), UTF_16);
    Files.writeString(certificate, "\uFEFF" + both.replace("\n", " "));
    assertEquals(expected, keys.identity("node"));
  }

  @Test
  void aKeyMayHaveTheOlderForm() throws IOException {
    TlsIdentity expected = keys.identity("node");
    var inner = PrivateKeyInfo.getInstance(expected.key().getEncoded()).parsePrivateKey();
    var withCurve =
        new ECPrivateKey(
            256, ECPrivateKey.getInstance(inner).getKey(), SECObjectIdentifiers.secp256r1);
    try (Writer file = Files.newBufferedWriter(key);
        PemWriter pem = new PemWriter(file)) {
      pem.writeObject(new PemObject("EC PARAMETERS", SECObjectIdentifiers.secp256r1.getEncoded()));
      pem.writeObject(new PemObject("EC PRIVATE KEY", withCurve.getEncoded()));
    }
    assertEquals(expected.chain(), keys.identity("node").chain());
    assertDoesNotThrow(() -> ClientTls.fromPem(certificate, certificate, key));
  }

  @Test
  void aWrongFileIsNamedWithItsCause() throws IOException {
    String right = Files.readString(key);
    Files.writeString(key, Files.readString(keys.folder().key("client")));
    assertMistake("not the key of the first certificate", keys::ofNode);
    Files.writeString(key, Files.readString(certificate));
    assertMistake("has a CERTIFICATE, but no PRIVATE KEY", keys::ofNode);
    Files.writeString(key, right.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"));
    assertMistake("which is encrypted", keys::ofNode);
    Files.writeString(key, right.substring(0, 70));
    assertMistake("is cut off", keys::ofNode);
    Files.write(key, keys.identity("client").key().getEncoded());
    assertMistake("Give a PEM file", keys::ofNode);
    Files.delete(key);
    assertMistake("--tls-key is '" + key + "', which can't be read", keys::ofNode);
  }

  @Test
  void optionsThatWouldProtectLessThanTheySeemAreRefused() {
    assertMistake("--peer-tls is prefer", () -> open(keys.arguments("--peer-tls=prefer")));
    assertMistake("--client-tls is off", () -> open(keys.arguments("--client-tls=off")));
    assertMistake("needs both", () -> open(List.of("--tls-client-ca=" + certificate)));
    assertMistake("needs both", () -> open(List.of("--client-tls=prefer")));
    assertMistake("expected off, prefer or require", () -> open(List.of("--peer-tls=on")));
    NodeTlsOptions peers = Keys.options(List.of("--peer-tls=require"));
    assertMistake("needs a --cluster-key", () -> peers.open(ClusterKeys.NONE));
    ClusterKeys withZeros = ClusterKeys.parse(ClusterKeys.generate() + "0".repeat(64));
    assertMistake("may be zeros", () -> peers.open(withZeros));
    apex("node", "--secure", "--data-dir", temporary.toString())
        .ended(64)
        .said("--secure is given");
  }

  private void open(List<String> arguments) {
    Keys.options(arguments).open(keys.cluster());
  }

  /** Servers of different versions must come to the same key. OpenSSL computes this one too. */
  @Test
  void theIdentityOfAClusterKeyNeverChanges() throws Exception {
    byte[] secret = ClusterKeys.parse("01".repeat(32)).derive("apexkv tls").getFirst();
    byte[] shown = ClusterKeyCertificate.of(secret).certificate().getPublicKey().getEncoded();
    assertEquals(
        "56d8fa2223a75cacfcf2c7dc932f527f6832cab21d8d9d21729b58f56a30ad64",
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(shown)));
    byte[] whole = ClusterKeyCertificate.of(new byte[32]).certificate().getEncoded();
    assertEquals(
        "31331ba73d387e3170dc451b0b34f26f4670fc16151acccfc6a3bb7c40d0e1c4",
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(whole)));
  }

  @Test
  void onlyAWholeNewPairReplacesTheCertificate() throws IOException {
    ServerTls tls = keys.ofNode();
    Instant first = tls.expiry().orElseThrow();
    var files = new NodeFiles(certificate, key, keys.folder().certificate("ca"));
    CertificateReloader watch = new CertificateReloader(files, tls);
    Runnable looks = () -> List.of(1, 2).forEach(_ -> watch.poll(Instant.now()));

    Files.writeString(key, Files.readString(keys.folder().key("client")));
    looks.run();
    assertEquals(first, tls.expiry().orElseThrow());

    Instant yesterday = Instant.now().minus(Duration.ofDays(1));
    keys.folder().save("node", Certificates.ofNode(keys.identity("ca"), List.of("a"), yesterday));
    looks.run();
    assertEquals(first, tls.expiry().orElseThrow());

    Instant renewed = keys.folder().issueNode(List.of("127.0.0.1"), 90);
    Instant beforeItIsValid = Instant.now().minus(Duration.ofDays(7));
    List.of(1, 2).forEach(_ -> watch.poll(beforeItIsValid));
    assertEquals(first, tls.expiry().orElseThrow());
    looks.run();
    assertNotEquals(first, renewed);
    assertEquals(renewed, tls.expiry().orElseThrow());
  }

  @Test
  void certsNeverReplacesTheAuthorityOrTheClusterKey() throws IOException {
    Path folder = temporary.resolve("new");
    apex("certs", folder.toString(), "--hosts", "kv,10.0.0.1,::1").ended(0).printed("client.pem");
    List<Path> kept = List.of(folder.resolve("ca-key.pem"), folder.resolve("cluster-key"));
    List<byte[]> before = List.of(Files.readAllBytes(kept.get(0)), Files.readAllBytes(kept.get(1)));
    apex("certs", folder.toString(), "--hosts", "kv", "--client", "billing").ended(0);
    for (int i = 0; i < kept.size(); i++) {
      assertArrayEquals(before.get(i), Files.readAllBytes(kept.get(i)));
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(kept.get(i))));
    }
    apex("certs", folder.toString(), "--client", "CA").ended(64);
    apex("certs", folder.toString(), "--client", "../up").ended(64);
    apex("certs", folder.toString(), "--hosts", "kv:7001").ended(64).said("Leave out ports");
    Files.delete(kept.getFirst());
    apex("certs", folder.toString(), "--client", "late").ended(64).said("the CA's key");
  }
}
