package io.apexkv.server.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lock of a process that reads its own lock file, with and without native access. */
@Tag("full")
@Timeout(60)
class DirectoryLockTest {
  private static final String NATIVE = "--enable-native-access=ALL-UNNAMED";
  private static final String NOT_NATIVE = "--illegal-native-access=deny";

  @TempDir Path directory;

  /** Takes the lock, and reads the lock file, once or without end. */
  static final class Holder {
    public static void main(String[] arguments) throws IOException {
      Path directory = Path.of(arguments[0]);
      try (DirectoryLock _ = DirectoryLock.take(directory)) {
        Files.readAllBytes(directory.resolve(DirectoryLock.FILE_NAME));
        System.out.println("locked");
        while (Boolean.parseBoolean(arguments[1]) && System.in.available() == 0) {
          Files.readAllBytes(directory.resolve(DirectoryLock.FILE_NAME));
        }
        System.in.readAllBytes();
      }
    }
  }

  private Process hold(String option, boolean keepsReading) throws IOException {
    return new ProcessBuilder(
            ProcessHandle.current().info().command().orElseThrow(),
            option,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Holder.class.getName(),
            directory.toString(),
            Boolean.toString(keepsReading))
        .start();
  }

  @ParameterizedTest
  @ValueSource(strings = {NATIVE, NOT_NATIVE})
  void nodesAndOfflineCommandsAreRefusedUntilTheHolderDies(String option) throws Exception {
    Process holder = hold(option, true);
    try {
      assertEquals("locked", holder.inputReader().readLine());
      for (int attempt = 0; attempt < 10; attempt++) {
        assertThrows(DirectoryLock.HeldException.class, () -> DirectoryLock.take(directory));
        assertThrows(DirectoryLock.HeldException.class, () -> DirectoryLock.share(directory));
      }
    } finally {
      holder.destroyForcibly().waitFor();
    }
    DirectoryLock.take(directory).close();
  }

  @ParameterizedTest
  @ValueSource(strings = {NATIVE, NOT_NATIVE})
  void thePlainLockOfAnOlderReleaseIsRefused(String option) throws Exception {
    Process holder = hold(option, false);
    try {
      assertEquals("locked", holder.inputReader().readLine());
      Path file = directory.resolve(DirectoryLock.FILE_NAME);
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        for (FileLock lock = channel.tryLock(); lock != null; lock = channel.tryLock()) {
          assertEquals(NOT_NATIVE, option, "only a renewed lock has a gap");
          lock.release();
          Thread.sleep(50);
        }
      }
    } finally {
      holder.destroyForcibly().waitFor();
    }
  }

  /** A holder that stands still renews nothing, as during a long garbage collection. */
  @Test
  void aPausedHolderKeepsItsDirectoryButNotACopy(@TempDir Path copy) throws Exception {
    Process holder = hold(NOT_NATIVE, true);
    try {
      assertEquals("locked", holder.inputReader().readLine());
      assertEquals(
          0, new ProcessBuilder("sh", "-c", "kill -STOP " + holder.pid()).start().waitFor());
      assertThrows(DirectoryLock.HeldException.class, () -> DirectoryLock.take(directory));
      Files.copy(directory.resolve(DirectoryLock.FILE_NAME), copy.resolve(DirectoryLock.FILE_NAME));
      DirectoryLock.take(copy).close();
    } finally {
      holder.destroyForcibly().waitFor();
    }
  }
}
