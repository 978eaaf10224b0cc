package io.apexkv.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackgroundTrainingTest {
  private static final long PLENTY = Long.MAX_VALUE;

  @TempDir Path home;

  @Test
  void theFolderIsPrivate() throws IOException {
    Path folder = home.resolve(".cache/build");
    assertEquals("", BackgroundTraining.prepare(folder, PLENTY, null));
    assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)));
  }

  @Test
  void nothingIsWrittenIntoADataDirectoryOrWithoutSpareMemory() throws IOException {
    Path folder = home.resolve(".cache/build");
    assertTrue(BackgroundTraining.prepare(folder, PLENTY, home).contains("data directory"));
    assertTrue(BackgroundTraining.prepare(folder, 1L << 30, null).contains("too little memory"));
    assertFalse(Files.exists(home.resolve(".cache")));
  }

  @Test
  void anAttemptIsRepeatedOnlyAfterAWhile() throws IOException {
    assertFalse(BackgroundTraining.wasTried(AotCache.NODE, home));
    Path marker = Files.createFile(home.resolve("node.tried"));
    assertTrue(BackgroundTraining.wasTried(AotCache.NODE, home));
    assertFalse(BackgroundTraining.wasTried(AotCache.ETCD, home));
    age(marker, 2);
    assertFalse(BackgroundTraining.wasTried(AotCache.NODE, home));
  }

  @Test
  void onlyTheNewestBuildsKeepTheirCaches() throws IOException {
    for (int hours = 1; hours <= 4; hours++) {
      age(Files.createDirectory(home.resolve(hours + "-java-25")), hours);
    }
    age(Files.createDirectory(home.resolve("foreign")), 9);
    BackgroundTraining.deleteOldSiblings(home.resolve("1-java-25"));
    try (Stream<Path> left = Files.list(home)) {
      assertEquals(
          List.of("1-java-25", "2-java-25", "3-java-25", "foreign"),
          left.map(each -> each.getFileName().toString()).sorted().toList());
    }
  }

  @Test
  void aTrainingInheritsNoVariableThatConfiguresAServer() {
    Set<String> inherited = CacheTrainer.java(List.of(), "Main", List.of()).environment().keySet();
    assertTrue(System.getenv().containsKey("HOME"));
    assertTrue(Set.of("PATH", "LC_ALL", "LD_LIBRARY_PATH").containsAll(inherited));
  }

  private static void age(Path file, int hours) throws IOException {
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofHours(hours))));
  }
}
