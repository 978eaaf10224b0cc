package io.apexkv.cli.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.ClusterId;
import io.apexkv.server.node.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class DurableNamesTest {

  @Test
  void everyDirectoryThatGetsANewNameIsSynced(@TempDir Path root) throws Exception {
    Path events = root.resolve("events.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      DataDirectory.format(root.resolve("a/b/data"), ClusterId.parse("1"), 1, 1);
      new CertFolder(root.resolve("c/keys")).createClusterKey();
      recording.dump(events);
    }

    assertEquals(
        Set.of("", "a", "a/b", "a/b/data", "c", "c/keys"),
        RecordingFile.readAllEvents(events).stream()
            .map(event -> Path.of(event.getString("path")))
            .filter(path -> path.startsWith(root) && Files.isDirectory(path))
            .map(path -> root.relativize(path).toString())
            .collect(Collectors.toSet()));
  }
}
