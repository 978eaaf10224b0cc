package io.apexkv.server.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.server.disk.ChecksummedTextFile;
import io.apexkv.server.log.NodeLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * The file {@code servers}, which a server that joined the cluster needs to start. It has no
 * checksum. {@code servers.copy} holds the same text with a checksum, and takes precedence if
 * intact.
 */
final class JoinedServers {

  static final String FILE_NAME = "servers";
  static final String COPY = "servers.copy";

  private static final Logger LOG = NodeLogger.of(JoinedServers.class);

  private JoinedServers() {}

  /** The file's text; empty on a founding member. */
  static String text(Path directory) throws IOException {
    Optional<String> copy = ChecksummedTextFile.read(directory.resolve(COPY));
    Path file = directory.resolve(FILE_NAME);
    if (copy.isPresent() || !Files.exists(file)) {
      return copy.orElse("");
    }
    return Files.readString(file, ISO_8859_1);
  }

  /** Restores either file from the other if needed. Requires the data directory's lock. */
  static void repair(Path directory) {
    Path file = directory.resolve(FILE_NAME);
    Path copy = directory.resolve(COPY);
    try {
      String text = text(directory);
      if (!text.isEmpty() && ChecksummedTextFile.read(copy).isEmpty()) {
        ChecksummedTextFile.write(copy, text);
      } else if (!text.isEmpty() && !holds(file, text)) {
        Path next = directory.resolve(FILE_NAME + ".new");
        Files.deleteIfExists(next);
        Files.writeString(
            next, text, ISO_8859_1, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        LOG.warn(
            "'{}' was damaged or edited, and was written again from '{}'. To change an address,"
                + " use --peers",
            file,
            COPY);
      }
    } catch (IOException failed) {
      LOG.warn("'{}' has no second copy until the next start: {}", file, failed.toString());
    }
  }

  /** Whether the copy is intact, and the file is missing or says something else. */
  static boolean differsFromCopy(Path directory) {
    return ChecksummedTextFile.read(directory.resolve(COPY))
        .filter(text -> !holds(directory.resolve(FILE_NAME), text))
        .isPresent();
  }

  private static boolean holds(Path file, String text) {
    try {
      return Files.readString(file, ISO_8859_1).equals(text);
    } catch (IOException unreadable) {
      return false;
    }
  }
}
