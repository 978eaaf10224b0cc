package io.apexkv.sim.campaign;

import io.apexkv.checker.history.History;
import io.apexkv.client.core.ClientCore;
import io.apexkv.kernel.Host;
import io.apexkv.sim.run.Run;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies the code that ran a campaign. A seed reproduces only with the same fingerprint.
 *
 * @param fingerprint a hash of all class files that can affect a run, including the user's
 * @param commit the git commit, or {@code unknown}; it only helps to find the build
 * @param classPath the user's class path; empty if there is none
 */
public record BuildIdentity(String fingerprint, String commit, String classPath) {

  /** One class of each jar that a run uses. */
  private static final List<Class<?>> ANCHORS =
      List.of(Host.class, ClientCore.class, History.class, Run.class, BuildIdentity.class);

  private static final Pattern DECIDES_RUNS =
      Pattern.compile(
          "io/apexkv/(kernel|client/core|checker|sim)/(?!cli/|mutants/|spark/).*(?<!-info)\\.(class|txt)");

  private static final int FINGERPRINT_BYTES = 8;

  /** The running build, including the user's class path. */
  public static BuildIdentity running(String commit, List<Path> classPath) throws IOException {
    String joined =
        classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    return new BuildIdentity(fingerprint(classPath), commit, joined);
  }

  /** The fingerprint of the running build, including the user's class path. */
  public static String fingerprint(List<Path> classPath) throws IOException {
    MessageDigest digest = sha256();
    SortedSet<String> own = new TreeSet<>();
    for (Path location : ANCHORS.stream().map(BuildIdentity::location).distinct().toList()) {
      visit(location, root -> own.addAll(files(root)));
    }
    own.removeIf(DECIDES_RUNS.asMatchPredicate().negate());
    for (String name : own) {
      // Read through the loader, so that a class that shadows the jars counts, such as a mutant.
      try (InputStream bytes = BuildIdentity.class.getClassLoader().getResourceAsStream(name)) {
        add(digest, name, Objects.requireNonNull(bytes, name).readAllBytes());
      }
    }
    for (Path location : classPath) {
      visit(location, root -> addClasses(digest, root));
    }
    return HexFormat.of().formatHex(digest.digest(), 0, FINGERPRINT_BYTES);
  }

  /** Whether this process has the same classes. */
  boolean isRunning() {
    try {
      return fingerprint.equals(fingerprint(List.of()));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** The folder or jar from which a class was loaded. */
  public static Path location(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException odd) {
      throw new IllegalStateException("the place of " + type + " is no file", odd);
    }
  }

  private interface Visitor {
    void visit(Path root) throws IOException;
  }

  /** Passes the root of a folder or jar to the visitor. */
  private static void visit(Path location, Visitor visitor) throws IOException {
    if (Files.isDirectory(location)) {
      visitor.visit(location.toRealPath());
      return;
    }
    try (FileSystem jar = FileSystems.newFileSystem(location)) {
      visitor.visit(jar.getPath("/"));
    }
  }

  private static List<String> files(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.map(path -> root.relativize(path).toString()).sorted().toList();
    }
  }

  private static void addClasses(MessageDigest digest, Path root) throws IOException {
    for (String name : files(root)) {
      if (name.endsWith(".class")) {
        add(digest, name, Files.readAllBytes(root.resolve(name)));
      }
    }
  }

  private static void add(MessageDigest digest, String name, byte[] bytes) {
    digest.update(name.getBytes(StandardCharsets.UTF_8));
    digest.update(bytes);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException absent) {
      throw new IllegalStateException("every Java has SHA-256", absent);
    }
  }

  @Override
  public String toString() {
    return fingerprint + " (commit " + commit + ")";
  }
}
