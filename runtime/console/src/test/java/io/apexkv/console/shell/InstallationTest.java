package io.apexkv.console.shell;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstallationTest {

  @Test
  void aMavenModuleIsNotACheckout(@TempDir Path root) throws IOException {
    Files.createFile(root.resolve("pom.xml"));
    assertFalse(new Installation(root).isCheckout());
    Files.createFile(root.resolve("apex"));
    assertTrue(new Installation(root).isCheckout());
  }
}
