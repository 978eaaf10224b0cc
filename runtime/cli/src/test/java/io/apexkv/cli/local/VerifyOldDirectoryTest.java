package io.apexkv.cli.local;

import io.apexkv.cli.ApexRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code apex verify} predicts what this version does with a directory of level 0. */
@Tag("full")
class VerifyOldDirectoryTest {

  @Test
  void corruptSnapshotsStopOnlyTheirGroup(@TempDir Path directory) throws IOException {
    ReleasedArchive.unpack("255c56e3/format-4", directory);
    Path data = directory.resolve("up/node-1/data");
    ApexRun.apex("verify", data.toString()).ended(0);

    for (String name : List.of("snapshot-0000000000000100", "snapshot-0000000000000101")) {
      byte[] bytes = Files.readAllBytes(data.resolve(name));
      bytes[9000] ^= 1;
      Files.write(data.resolve(name), bytes);
    }
    ApexRun.apex("verify", data.toString())
        .ended(1)
        .said("Node 1 would start. It has lost its state of group 1.");
  }
}
