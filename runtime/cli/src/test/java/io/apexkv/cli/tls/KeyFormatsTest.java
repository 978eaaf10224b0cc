package io.apexkv.cli.tls;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apexkv.admin.tls.ClientTlsFiles;
import io.apexkv.client.ClientTls;
import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands and the Java client read the keys that OpenSSL writes, or name the cause. */
@Tag("full")
@Tag("long")
class KeyFormatsTest {

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "genrsa -traditional",
        "genpkey -algorithm RSA",
        "genpkey -algorithm RSA-PSS",
        "genpkey -algorithm ed25519",
        "ecparam -genkey -name prime256v1 -noout",
        "ecparam -genkey -name secp384r1",
        "ecparam -genkey -name secp521r1"
      })
  void aCombinedFileWithCrlfIsRead(String command) throws Exception {
    Path file = generate(command);
    assertDoesNotThrow(() -> ClientTls.fromPem(file, file, file));
    assertDoesNotThrow(new ClientTlsFiles("--", file, file, null)::context);

    generate(command);
    Path otherKey = directory.resolve("key");
    assertRefused("not the key of the first certificate", file, otherKey);
  }

  @ParameterizedTest
  @CsvSource({
    "genrsa -traditional -aes128 -passout pass:secret, is encrypted",
    "genpkey -algorithm ed25519 -aes128 -pass pass:secret, is encrypted",
    "ecparam -genkey -name secp256k1, curve is unsupported"
  })
  void anUnusableKeyIsExplained(String command, String cause) throws Exception {
    Path file = generate(command);
    assertRefused(cause, file, file);
  }

  @ParameterizedTest
  @CsvSource({
    "genrsa -traditional, RSA PRIVATE, PRIVATE",
    "genpkey -algorithm RSA, PRIVATE, RSA PRIVATE",
    "ecparam -genkey -name prime256v1, EC PRIVATE, PRIVATE"
  })
  void aKeyMayHaveTheLabelOfAnotherFormat(String command, String label, String other)
      throws Exception {
    Path file = generate(command);
    Files.writeString(file, Files.readString(file).replace(label + " KEY", other + " KEY"));
    assertDoesNotThrow(() -> ClientTls.fromPem(file, file, file));
  }

  private static void assertRefused(String cause, Path certificate, Path key) {
    String ofLibrary =
        assertThrows(IOException.class, () -> ClientTls.fromPem(certificate, certificate, key))
            .toString();
    String ofCommand =
        assertThrows(UserMistake.class, new ClientTlsFiles("--", null, certificate, key)::context)
            .paragraph();
    assertTrue(ofLibrary.contains(cause), ofLibrary);
    assertTrue(ofCommand.contains(cause), ofCommand);
  }

  private Path generate(String command) throws Exception {
    openssl(command + " -out key");
    openssl("req -x509 -key key -passin pass:secret -subj /CN=test -out cert");
    String both =
        Files.readString(directory.resolve("key")) + Files.readString(directory.resolve("cert"));
    return Files.writeString(
        Files.createTempFile(directory, "", ".pem"), both.replace("\n", "\r\n"));
  }

  private void openssl(String arguments) throws Exception {
    Process process;
    try {
      process =
          new ProcessBuilder(("openssl " + arguments).split(" ", -1))
              .directory(directory.toFile())
              .start();
    } catch (IOException missing) {
      process = abort("this test needs openssl");
    }
    String errors = process.errorReader().readAllAsString();
    assertEquals(0, process.waitFor(), errors);
  }
}
