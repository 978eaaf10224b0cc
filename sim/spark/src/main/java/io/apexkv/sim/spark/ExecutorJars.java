package io.apexkv.sim.spark;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Temporary jars that ship class path entries to Spark executors. Spark sends only jars, and
 * identifies them by file name. They are copies, so a rebuild during the campaign does not affect
 * new executors.
 */
final class ExecutorJars implements Closeable {

  private final List<Path> jars = new ArrayList<>();

  /** Packs a folder, or copies a jar, into a temporary jar. */
  Path add(Path source) throws IOException {
    Path jar = Files.createTempFile("apexkv-" + jars.size() + "-", ".jar");
    jar.toFile().deleteOnExit(); // Ctrl-C does not wait for close
    jars.add(jar);
    if (Files.isDirectory(source)) {
      pack(source, jar);
    } else {
      Files.write(jar, Files.readAllBytes(source));
    }
    return jar;
  }

  private static void pack(Path folder, Path jar) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar));
        Stream<Path> paths = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        if (!Files.isSameFile(file, jar)) {
          zip.putNextEntry(new ZipEntry(folder.relativize(file).toString()));
          Files.copy(file, zip);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (Path jar : jars) {
      Files.deleteIfExists(jar);
    }
  }
}
