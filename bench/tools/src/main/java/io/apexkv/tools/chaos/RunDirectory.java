package io.apexkv.tools.chaos;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Locale;

/**
 * The files of one run.
 *
 * @param root a directory of its own
 * @param history the recorded history, always kept
 */
record RunDirectory(Path root, Path history) {

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

  /**
   * Makes a directory, and checks first everything that the user gave. Otherwise a run could end
   * with a history that can't be written.
   *
   * @param kind of the run, names the directory above it
   * @param dir where, or null for the usual place
   * @param history where the history goes, or null for the directory
   * @param bytes that the run may write
   * @throws UserMistake if something else is there, or nothing or not so much can be written; then
   *     nothing new is left behind
   */
  static RunDirectory make(String kind, @Nullable Path dir, @Nullable Path history, long bytes)
      throws IOException {
    if (dir != null) {
      requireEmpty(dir);
    }
    Deque<Path> made = new ArrayDeque<>();
    try {
      Path root = dir == null ? usual(kind, made) : makeDirectories(dir, made);
      RunDirectory run =
          new RunDirectory(root, history == null ? root.resolve("history.jsonl") : history);
      run.requireNewHistory();
      run.requireRoom(bytes);
      return run;
    } catch (UserMistake mistake) {
      deleteAll(made);
      throw mistake;
    } catch (FileSystemException refused) {
      deleteAll(made);
      throw new UserMistake(
          "can't make the directory '" + refused.getFile() + "': " + reason(refused) + ".",
          "Give --dir a place where you may write.");
    }
  }

  private static void requireEmpty(Path dir) throws IOException {
    String remedy = "Give --dir a directory that is new or empty.";
    if (Files.exists(dir) && !Files.isDirectory(dir)) {
      throw new UserMistake("'" + dir + "' is not a directory.", remedy);
    }
    if (Files.isDirectory(dir)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(dir)) {
        Iterator<Path> first = found.iterator();
        if (first.hasNext()) {
          throw new UserMistake(
              "'" + dir + "' is not empty: it holds '" + first.next().getFileName() + "'.", remedy);
        }
      }
    }
  }

  private static Path usual(String kind, Deque<Path> made) throws IOException {
    Path above = makeDirectories(ClusterFiles.usual().root().resolve(kind), made);
    String name = NAME.format(LocalDateTime.now(ZoneId.systemDefault()));
    for (int more = 1; ; more++) { // two runs may begin in one second
      Path fresh = above.resolve(more == 1 ? name : name + "-" + more);
      try {
        Files.createDirectory(fresh);
        made.push(fresh);
        return fresh;
      } catch (FileAlreadyExistsException taken) {
        // the next name
      }
    }
  }

  /** Notes those that were not there before, so that they can be taken back. */
  private static Path makeDirectories(Path dir, Deque<Path> made) throws IOException {
    Path above = dir.toAbsolutePath().getParent();
    if (above != null && !Files.isDirectory(above)) {
      makeDirectories(above, made);
    }
    if (!Files.isDirectory(dir)) {
      Files.createDirectory(dir);
      made.push(dir);
    }
    return dir;
  }

  /** Proves that the history can be written by beginning one. */
  private void requireNewHistory() throws IOException {
    String remedy = "Give --history the name of a new file, in a directory where you may write.";
    if (history.toAbsolutePath().normalize().startsWith(cluster().toAbsolutePath().normalize())) {
      throw new UserMistake("'" + history + "' is where the nodes keep their data.", remedy);
    }
    try {
      Files.createFile(history);
      Files.delete(history);
    } catch (FileAlreadyExistsException there) {
      throw new UserMistake(
          "'" + history + "' already exists, and a history never overwrites a file.",
          "Give --history another name, or move that file away.");
    } catch (FileSystemException refused) {
      throw new UserMistake(
          "the history can't be written to '" + history + "': " + reason(refused) + ".", remedy);
    }
  }

  private void requireRoom(long bytes) throws IOException {
    long free = Files.getFileStore(root).getUsableSpace();
    if (free < bytes) {
      throw new UserMistake(
          "the run may write "
              + Amounts.bytes(bytes)
              + ", but only "
              + Amounts.bytes(free)
              + " is free at '"
              + root
              + "'.",
          "Free some space, give another place with --dir, or use fewer --seconds.");
    }
  }

  private static String reason(FileSystemException refused) {
    String reason = refused.getReason();
    return reason == null ? refused.getClass().getSimpleName().replace("Exception", "") : reason;
  }

  private static void deleteAll(Deque<Path> made) throws IOException {
    while (!made.isEmpty()) {
      Files.deleteIfExists(made.pop());
    }
  }

  /** Where the nodes live. */
  Path cluster() {
    return root.resolve("cluster");
  }

  /** Begins the history. */
  HistoryRecorder newRecorder() throws IOException {
    return new HistoryRecorder(Files.newBufferedWriter(history));
  }
}
