package io.apexkv.cli.config;

import io.apexkv.cli.ApexRun;
import io.apexkv.console.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class YamlTextTest {

  @TempDir Path directory;

  @Test
  void bothKindsOfConfigurationRefuseEndlessYaml() throws IOException {
    StringBuilder doubling = new StringBuilder("a0: &a0 [xxxxxxxx, xxxxxxxx]\n");
    for (int i = 1; i < 25; i++) {
      doubling.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
    }
    String repeated = "zone: &a " + "x".repeat(50_000) + "\npeers: [" + "*a,".repeat(50_000) + "]";
    Map<String, String> causes =
        Map.ofEntries(
            Map.entry(doubling.toString(), "aliases expand"),
            Map.entry(repeated, "aliases expand"),
            Map.entry("peers: &a [*a, *a]", "aliases expand"),
            Map.entry("peers: " + "[".repeat(100_000), "Nesting Depth"),
            Map.entry("#\n".repeat(YamlText.MAX_CHARS), "longer than the limit"));
    for (Map.Entry<String, String> cause : causes.entrySet()) {
      String file = Files.writeString(directory.resolve("a.yaml"), cause.getKey()).toString();
      ApexRun.apex("node", "--config", file, "--print-config")
          .ended(ExitCodes.WRONG_USE)
          .said(cause.getValue());
      ApexRun.apex("as-etcd", "--config-file", file)
          .ended(ExitCodes.WRONG_USE)
          .said(cause.getValue());
    }
  }
}
