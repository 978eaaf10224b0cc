package io.apexkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.server.disk.ChecksummedTextFile;
import io.apexkv.server.node.MetadataFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(120)
class CopiedDirectoryTest {

  @TempDir private Path directory;

  @Test
  void nodesThatRanAloneDoNotServeSideBySideUnderOneList() {
    ApexNode stopped = ApexNode.start(directory.resolve("b"));
    try (ApexNode running = ApexNode.start(directory.resolve("a"))) {
      stopped.close();
      ApexNodeBuilder second = ApexNode.builder(directory.resolve("b")).address(stopped.address());
      ApexNodeTest.assertRefused(
          "belongs to member 1", second.members(running.address() + "," + stopped.address()));
      ApexNodeTest.assertRefused("can't be merged", second);
      ApexNodeTest.assertRefused(
          "runs another cluster", second.members(stopped.address() + "," + running.address()));
      ApexNodeTest.assertRefused("can't be merged", second);
    }
  }

  @Test
  void aCopyStartsOnlyAfterItsOriginalHasStopped() throws Exception {
    Path data = directory.resolve("data");
    Path copy = Files.createDirectory(directory.resolve("copy"));
    try (ApexNode node = ApexNode.start(data)) {
      node.client().put("k", "v");
      while (ChecksummedTextFile.read(data.resolve(MetadataFiles.ADDRESS)).isEmpty()) {
        Thread.sleep(10);
      }
    }
    try (Stream<Path> files = Files.list(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(data.relativize(file)));
      }
    }
    try (ApexNode original = ApexNode.start(data)) {
      ApexNodeTest.assertRefused("is running at " + original.address(), ApexNode.builder(copy));
    }
    try (ApexNode moved = ApexNode.start(copy)) {
      assertEquals(Optional.of("v"), moved.client().get("k"));
    }
  }
}
