package io.apexkv.server.node;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.DirectoryLock;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.disk.FileWrites;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes the data directory of a server that joins a cluster. It has two more files:
 *
 * <pre>
 *   joining  the token of the join: durable before the cluster hears it, and deleted last
 *   servers  the servers at the join, one "host:port:id" a line; this one is the last
 * </pre>
 *
 * <p>No node starts while {@code joining} exists. So an interrupted join can be repeated with the
 * same token, and a directory that has ever been used can't be formatted again under its id.
 */
public final class JoinFiles implements Closeable {
  private static final String JOINING = "joining";
  private static final String SERVERS = JoinedServers.FILE_NAME;
  private static final String SUPERBLOCK = FileNames.of(Superblock.FILE);
  private static final String LOCK = DirectoryLock.FILE_NAME;

  private final Path directory;
  private final DirectoryLock lock;
  private final long token;

  private JoinFiles(Path directory, DirectoryLock lock, long token) {
    this.directory = directory;
    this.lock = lock;
    this.token = token;
  }

  /**
   * Begins a join, or goes on with an interrupted one. Keeps other processes out until closed.
   *
   * @throws StartRefused if the directory holds anything else, or is in use
   */
  public static JoinFiles begin(Path directory) throws StartRefused, IOException {
    DataDirectory.makeDirectory(directory);
    refuseOtherFiles(directory); // before a lock file is left in a stranger's directory
    DirectoryLock lock = DataDirectory.lockToFormat(directory);
    try {
      refuseOtherFiles(directory); // another join may have ended meanwhile
      return new JoinFiles(directory, lock, durableToken(directory));
    } catch (StartRefused | IOException failed) {
      lock.close();
      throw failed;
    }
  }

  private static void refuseOtherFiles(Path directory) throws StartRefused, IOException {
    DataDirectory.claimEmpty(
        directory,
        isInterrupted(directory) ? Set.of(LOCK, JOINING, SERVERS, SUPERBLOCK) : Set.of(LOCK));
  }

  /** A token that was not written whole was never sent. */
  private static long durableToken(Path directory) throws IOException {
    Path file = directory.resolve(JOINING);
    String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    if (!text.matches("[0-9a-f]{16}\n")) {
      text = "%016x\n".formatted(new SecureRandom().nextLong() | 1);
    }
    write(file, text);
    DataDirectory.syncWithParent(directory);
    return Long.parseUnsignedLong(text.strip(), 16);
  }

  /** The same for each attempt in this directory, and not 0. */
  public long token() {
    return token;
  }

  /**
   * Makes the directory complete and durable.
   *
   * @param servers ascending by id; the last one is this server
   */
  public void finish(Superblock first, List<Member> servers) throws IOException {
    Files.deleteIfExists(directory.resolve(SERVERS));
    Files.deleteIfExists(directory.resolve(SUPERBLOCK));
    write(
        directory.resolve(SERVERS),
        servers.stream().map(server -> server + "\n").collect(Collectors.joining()));
    DataDirectory.writeSuperblock(directory.resolve(SUPERBLOCK), first);
    FileWrites.syncDirectory(directory);
    Files.delete(directory.resolve(JOINING));
    FileWrites.syncDirectory(directory);
    JoinedServers.repair(directory); // writes the copy
  }

  private static void write(Path file, String text) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      FileWrites.write(channel, StandardCharsets.US_ASCII.encode(text));
      channel.force(true);
    }
  }

  /** Whether a join in this directory has begun and not ended. */
  public static boolean isInterrupted(Path directory) {
    return Files.exists(directory.resolve(JOINING));
  }

  /** Whether a join in this directory has ended well. */
  public static boolean isComplete(Path directory) {
    return Files.exists(directory.resolve(SERVERS)) && !isInterrupted(directory);
  }

  /**
   * Checks that no join is unfinished in a directory.
   *
   * @throws StartRefused if one is
   */
  public static void refuseIfInterrupted(Path directory) throws StartRefused {
    if (isInterrupted(directory)) {
      throw new StartRefused(
          "the join of '" + directory + "' was interrupted.",
          "Repeat the command 'apex format --join'; it adds no second server.");
    }
  }

  /**
   * The servers that a directory has joined with, ascending by id; its own is the last.
   *
   * @return empty if it is not the directory of a server that joined
   * @throws StartRefused if the join was interrupted, or the list can't be read
   */
  public static List<Member> servers(Path directory) throws StartRefused {
    refuseIfInterrupted(directory);
    Path file = directory.resolve(SERVERS);
    List<Member> servers = new ArrayList<>();
    try {
      for (String line : JoinedServers.text(directory).lines().toList()) {
        int colon = line.lastIndexOf(':');
        servers.add(
            new Member(Integer.parseInt(line.substring(colon + 1)), line.substring(0, colon)));
      }
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException unreadable) {
      throw new StartRefused(
          "'" + file + "' can't be read as lines of host:port:id: " + unreadable.getMessage() + ".",
          "Repair the file. 'apex inspect' lists the ids as the voters of the superblock.");
    }
    return servers;
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
