package io.apexkv.server.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.server.disk.CheckedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The text of the file {@code servers}, without which a server that joined can't start. Releases
 * read that file, so it has no checksum. From level 2 on, {@code servers.copy} has the same text
 * with one. If the copy is intact, it counts.
 */
final class JoinedServers {

  static final String FILE_NAME = "servers";
  static final String COPY = "servers.copy";

  private static final Logger LOG = LoggerFactory.getLogger(JoinedServers.class);

  private JoinedServers() {}

  /** Empty for a founder. */
  static String text(Path directory) throws IOException {
    Optional<String> copy = CheckedText.read(directory.resolve(COPY));
    Path file = directory.resolve(FILE_NAME);
    if (copy.isPresent() || !Files.exists(file)) {
      return copy.orElse("");
    }
    return Files.readString(file, ISO_8859_1);
  }

  /** Writes each of the two files from the other, if it needs that. Only under the lock. */
  static void mend(Path directory) {
    Path file = directory.resolve(FILE_NAME);
    Path copy = directory.resolve(COPY);
    try {
      String text = text(directory);
      if (!text.isEmpty() && CheckedText.read(copy).isEmpty()) {
        CheckedText.write(copy, text);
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
    return CheckedText.read(directory.resolve(COPY))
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
