package io.apexkv.cli.process;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file of one line, {@code PID BIRTH}: which process a node is.
 *
 * <p>The file always has the same length, is overwritten in place and is never deleted. So a
 * process id can be saved even on a full disk.
 */
public record PidFile(Path file) {

  /** More than any line needs. */
  private static final int BYTES = 128;

  /**
   * The process that was written down, whether or not it still lives.
   *
   * @return null if there is no file, or none that we wrote
   */
  @Nullable
  NodeProcess read() throws IOException {
    String[] words;
    try {
      words = Files.readString(file).strip().split(" ");
    } catch (NoSuchFileException none) {
      return null;
    }
    try {
      return words.length == 2 ? new NodeProcess(Long.parseLong(words[0]), words[1]) : null;
    } catch (NumberFormatException notOurs) {
      return null;
    }
  }

  /**
   * The process that was written down if it still lives, else null. Where the system hides other
   * users' processes, one that has the id is taken for the node only if another user wrote this
   * file: our own node would not be hidden.
   */
  public @Nullable NodeProcess living() throws IOException {
    NodeProcess process = read();
    if (process == null) {
      return null;
    }
    return switch (process.state()) {
      case RUNNING, PAUSED -> isCopied(process) ? null : process;
      case HIDDEN -> Users.isMine(file) ? null : process;
      case GONE -> null;
    };
  }

  /** Whether the process belongs to another directory, from which this file was copied. */
  private boolean isCopied(NodeProcess process) throws IOException {
    String previous = "";
    for (String argument : process.arguments()) {
      Path home = null;
      if (previous.equals("--pid-file")) { // a node
        home = Path.of(argument).getParent();
      } else if (previous.equals(LocalEtcd.NAME) && argument.startsWith("--dir=")) {
        home = Path.of(argument.substring("--dir=".length()));
      }
      if (home != null && home.isAbsolute() && Files.isDirectory(home)) {
        return !Files.isSameFile(home, file.resolveSibling("."));
      }
      previous = argument;
    }
    return false;
  }

  /** Writes this process down. */
  public void writeThisProcess() throws IOException {
    NodeProcess self = NodeProcess.of(ProcessHandle.current().pid());
    if (self != null) { // always, unless the system hides processes
      write(self);
    }
  }

  /** Saves a child process. If that fails, the child is killed: no command would find it. */
  void writeOrKill(Process child) throws IOException {
    NodeProcess alive = NodeProcess.of(child.pid());
    try {
      if (alive != null) { // else it has exited, and its log says why
        write(alive);
      }
    } catch (IOException refused) {
      child.destroyForcibly().onExit().join();
      throw refused;
    }
  }

  /** Writes a process down. */
  public void write(NodeProcess process) throws IOException {
    write(process.pid() + " " + process.birth());
  }

  /**
   * Writes down that there is no process, and so makes sure that there is room for the next one.
   */
  void clear() throws IOException {
    if (Files.exists(file) && !Files.isWritable(file)) {
      Files.delete(file); // another user's, in a directory that is ours
    }
    write("");
  }

  /** Writes down that the process has ended. If that fails, its birth still tells as much. */
  public void forget() {
    try {
      if (Files.exists(file)) {
        clear();
      }
    } catch (IOException refused) {
      // Nobody takes another process for it.
    }
  }

  private void write(String words) throws IOException {
    String line = words + " ".repeat(BYTES - 1 - words.length()) + "\n";
    ByteBuffer bytes = StandardCharsets.US_ASCII.encode(line);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        channel.write(bytes, bytes.position());
      }
    }
  }
}
