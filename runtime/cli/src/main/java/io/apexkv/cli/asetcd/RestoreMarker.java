package io.apexkv.cli.asetcd;

import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.copy.RestoredDirectory;
import io.apexkv.server.disk.ChecksummedTextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * The file {@code restored-from}, which names the output of {@code etcdutl snapshot restore} that a
 * member has started from. Runbooks often replace only the folder {@code member}, and such a later
 * restore must not be ignored.
 *
 * <p>The file has the snapshot's digest, and its database's modification time, which is also the
 * file's own. A copy of the whole directory may change both times; then the digest decides.
 *
 * <p>The file {@code restoring} exists until this member has served the restored keyspace. It is
 * empty if the snapshot has authentication, so a lost write leaves the peer port closed.
 */
record RestoreMarker(Path directory) {

  private Path file() {
    return directory.resolve("restored-from");
  }

  private Path database() {
    return RestoredDirectory.databaseIn(directory);
  }

  private Path pending() {
    return directory.resolve("restoring");
  }

  boolean isPending() {
    return Files.exists(pending());
  }

  boolean isAuthPending() throws IOException {
    return isPending() && Files.size(pending()) == 0;
  }

  void finish() throws IOException {
    Files.deleteIfExists(pending());
  }

  void delete() throws IOException {
    finish();
    Files.deleteIfExists(file());
  }

  void begin(RestoredDirectory restore) throws IOException {
    // The next write syncs the directory.
    Files.writeString(pending(), restore.hasAuth() ? "" : "without authentication\n");
    write(restore.digest());
  }

  private void write(String digest) throws IOException {
    ChecksummedTextFile.writeDurably(file(), digest + "\n" + secondOf(database()) + "\n");
    Files.setLastModifiedTime(file(), Files.getLastModifiedTime(database()));
  }

  /** Refuses files of etcd beside the node's data, unless that data began with them. */
  void requireUnchanged(Supplier<RestoredDirectory> restore) throws IOException {
    List<String> saved = ChecksummedTextFile.read(file()).orElse("").lines().toList();
    boolean isUnchanged =
        saved.size() == 2
            && (!Files.exists(database())
                || secondOf(database()).equals(saved.getLast())
                || (!secondOf(file()).equals(saved.getLast())
                    && restore.get().digest().equals(saved.getFirst())));
    if (!isUnchanged) {
      throw new UserMistake(
          ("'%s' has ApexKV's data in the folder apexkv, and other data of etcd in the folder"
                  + " member. Both were left untouched.")
              .formatted(directory),
          "To restore etcd's data, move the folder apexkv away on every member. To keep ApexKV's"
              + " data, move the folder member away.");
    }
    if (Files.exists(database()) && !secondOf(file()).equals(saved.getLast())) {
      write(saved.getFirst()); // else a later restore of this snapshot would pass as a copy too
    }
  }

  /** Archives keep only whole seconds. */
  private static String secondOf(Path file) throws IOException {
    return Long.toString(Files.getLastModifiedTime(file).toInstant().getEpochSecond());
  }
}
