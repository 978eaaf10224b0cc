package io.apexkv.sim.cli;

import io.apexkv.console.command.PathOrDashConverter;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;

/** Finds the history files that the arguments of a command name, and gets their text. */
final class HistoryFiles {
  /** More would not fit in memory with what is made of it. */
  private static final int MOST_CHARS = 1 << 30;

  /** How many times a gzip file may expand. */
  private static final int MAX_COMPRESSION = 100;

  private HistoryFiles() {}

  /**
   * One file.
   *
   * @param path where it is
   * @param named whether the user named it itself; else it was found in a folder
   */
  record Found(Path path, boolean named) {}

  /**
   * What one argument means.
   *
   * @param path the argument
   * @param files it, or what is below it
   * @param error why there are none
   */
  record Argument(Path path, List<Found> files, Optional<String> error) {}

  /** All files below {@code path} in the order of their paths, hidden ones left out. */
  static Argument below(Path path) {
    if (path.equals(PathOrDashConverter.DASH) || !Files.isDirectory(path)) {
      return new Argument(path, List.of(new Found(path, true)), Optional.empty());
    }
    try (Stream<Path> paths = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
      List<Found> files =
          paths
              .filter(
                  file -> Files.isRegularFile(file) || (mustBeHistory(file) && !Files.exists(file)))
              .filter(file -> !isHidden(path.relativize(file)))
              .sorted()
              .map(file -> new Found(file, false))
              .toList();
      return new Argument(path, files, Optional.empty());
    } catch (UncheckedIOException e) {
      IOException cause = e.getCause();
      String reason = cause == null ? e.toString() : reason(cause);
      return new Argument(path, List.of(), Optional.of(reason));
    } catch (IOException e) {
      return new Argument(path, List.of(), Optional.of(reason(e)));
    }
  }

  /** The text of a file. A name that ends with .gz means gzip. */
  static String text(Path path) throws IOException {
    if (path.equals(PathOrDashConverter.DASH)) {
      return TextInput.read(System.in, MOST_CHARS);
    }
    long bytes = Files.size(path);
    if (bytes > MOST_CHARS) {
      throw new IOException("it has more than 1 GiB");
    }
    if (!path.toString().endsWith(".gz")) {
      return TextInput.read(path, MOST_CHARS);
    }
    try (InputStream in = Files.newInputStream(path)) {
      int maxChars = Math.clamp(bytes * MAX_COMPRESSION, 1 << 20, MOST_CHARS);
      return TextInput.read(
          GzipCompressorInputStream.builder()
              .setInputStream(in)
              .setDecompressConcatenated(true)
              .get(),
          maxChars);
    } catch (EOFException broken) {
      throw new IOException("it is a gzip file that is cut off or damaged", broken);
    }
  }

  static boolean hasNameOfHistory(Path path) {
    return String.valueOf(path.getFileName()).matches("history.*|.*\\.(jsonl|edn)(\\.\\w+)?");
  }

  /** Whether a file in a folder is never skipped. Jepsen also writes other EDN files. */
  static boolean mustBeHistory(Path path) {
    return String.valueOf(path.getFileName()).matches("(.*\\.jsonl|history.*\\.edn)(\\.gz)?");
  }

  /** What an exception says to a user. */
  static String reason(IOException e) {
    return switch (e) {
      case NoSuchFileException missing -> "found nothing there, expected a file or a folder";
      case AccessDeniedException denied -> "found no permission to read it";
      default -> "can't be read: " + FileProblem.of(e);
    };
  }

  private static boolean isHidden(Path relative) {
    for (Path part : relative) {
      if (part.toString().startsWith(".")) {
        return true;
      }
    }
    return false;
  }
}
