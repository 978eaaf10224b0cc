package io.apexkv.cli.process;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.node.SuperblockPaths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Deletes a local cluster: the files of {@code up} and its nodes, and nothing else. */
public final class Wipe {

  private static final Pattern OURS =
      Pattern.compile("data|out|pid(\\.new)?|log(\\.\\d+)?|stderr(\\.1)?");

  private Wipe() {}

  /** What to delete, in this order: first the file that marks the rest as complete. */
  public static List<Path> targets(ClusterFiles files) throws IOException {
    List<Path> targets = new ArrayList<>();
    if (!Files.isDirectory(files.root())) {
      return targets;
    }
    if (files.hasCluster() && LocalCluster.isOurs(files.cluster())) {
      targets.add(files.cluster());
      if (Files.exists(files.key())) {
        targets.add(files.key());
      }
      targets.addAll(LocalTls.createdFiles(files));
      targets.addAll(new LocalEtcd(files).createdFiles());
    }
    for (int node : files.nodeDirectories()) {
      if (isOurs(files.node(node))) {
        targets.add(files.node(node));
      }
    }
    if (!targets.isEmpty()) {
      Stream.of(files.joining(), files.migrating().root(), files.oldSuperblocks())
          .filter(Files::exists)
          .forEach(targets::add);
    }
    return targets;
  }

  /** Whether a directory is a node's: it has its data, or nothing that somebody else would keep. */
  static boolean isOurs(Path node) throws IOException {
    if (!Files.isDirectory(node, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    if (SuperblockPaths.existIn(node.resolve("data"))) {
      return true;
    }
    try (DirectoryStream<Path> content = Files.newDirectoryStream(node)) {
      for (Path file : content) {
        if (!OURS.matcher(String.valueOf(file.getFileName())).matches()) {
          return false;
        }
      }
    }
    return true;
  }

  /** Bytes of everything below the targets. */
  public static long bytes(List<Path> targets) throws IOException {
    long bytes = 0;
    for (Path target : targets) {
      try (Stream<Path> below = Files.walk(target)) {
        bytes += below.filter(Files::isRegularFile).mapToLong(Wipe::size).sum();
      }
    }
    return bytes;
  }

  private static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * Deletes the targets with everything below them. Files that somebody else deletes meanwhile do
   * no harm.
   */
  public static void delete(List<Path> targets) throws IOException {
    for (Path target : targets) {
      Files.walkFileTree(
          target,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
              Files.deleteIfExists(file);
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failed)
                throws IOException {
              if (failed instanceof NoSuchFileException) {
                return FileVisitResult.CONTINUE;
              }
              throw failed;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failed)
                throws IOException {
              if (failed != null) {
                throw failed;
              }
              Files.deleteIfExists(directory);
              return FileVisitResult.CONTINUE;
            }
          });
    }
  }

  /** Deletes the lock, unless somebody else keeps something in a file of that name. */
  public static void deleteLock(ClusterFiles files) throws IOException {
    if (Files.exists(files.lock()) && Files.size(files.lock()) == 0) {
      Files.delete(files.lock());
    }
  }

  /** Deletes the lock and the directory itself, if nobody else keeps anything there. */
  public static void deleteRoot(ClusterFiles files) throws IOException {
    deleteLock(files);
    try {
      if (Files.isDirectory(files.certificates().folder(), LinkOption.NOFOLLOW_LINKS)) {
        Files.delete(files.certificates().folder());
      }
      Files.deleteIfExists(files.root());
    } catch (DirectoryNotEmptyException others) {
      // It holds what is not ours.
    }
  }
}
