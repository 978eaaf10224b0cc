package io.apexkv.cli.process;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.server.disk.FileWrites;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Lets only one command at a time start and stop nodes of a local cluster. The system releases the
 * lock when the command ends, even after a crash.
 */
public final class ClusterLock implements AutoCloseable {

  private final FileChannel channel;

  private ClusterLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Makes sure that there is a directory, or can be one.
   *
   * @throws UserMistake if a file is there, or this user may not write there
   */
  public static void requireDirectory(ClusterFiles files) {
    if (Files.exists(files.root()) && !Files.isDirectory(files.root())) {
      throw new UserMistake(
          "'" + ClusterFiles.shown(files.root()) + "' is a file, not a directory.",
          "Give --dir a directory, or a path that does not exist yet.");
    }
    Path there = files.root();
    while (there.getParent() != null && !Files.exists(there)) {
      there = there.getParent();
    }
    if (!Files.isWritable(there)) {
      throw Users.notYours(there);
    }
  }

  /**
   * Takes the lock, making the directory if there is none.
   *
   * @throws UserMistake if another command has it, a file is where the directory should be, or this
   *     user may not write there
   */
  public static ClusterLock take(ClusterFiles files) throws IOException {
    requireDirectory(files);
    FileChannel channel;
    try {
      FileWrites.createDirectories(files.root());
      channel = FileChannel.open(files.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (AccessDeniedException refused) {
      throw Users.notYours(Path.of(refused.getFile()));
    } catch (FileSystemException refused) {
      throw new UserMistake(
          "'"
              + ClusterFiles.shown(files.root())
              + "' can't be written: "
              + FileProblem.of(refused)
              + ".",
          "Give --dir a directory where you may write.");
    }
    if (!isLocked(channel)) {
      channel.close();
      throw new UserMistake(
          "another command is starting or stopping nodes of "
              + ClusterFiles.shown(files.root())
              + ".",
          "Wait until it has ended, then try again.");
    }
    return new ClusterLock(channel);
  }

  private static boolean isLocked(FileChannel channel) throws IOException {
    try {
      FileLock lock = channel.tryLock();
      return lock != null;
    } catch (OverlappingFileLockException withinThisProcess) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
