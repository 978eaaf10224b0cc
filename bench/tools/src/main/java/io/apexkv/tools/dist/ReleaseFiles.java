package io.apexkv.tools.dist;

import io.apexkv.console.shell.Installation;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * What is in a release:
 *
 * <pre>
 *   apexkv-VERSION/
 *     LICENSE
 *     README.md              docs/guides/release.md
 *     THIRD-PARTY-NOTICES.txt
 *     apex                   a link to bin/apex, so that every line of the documentation can be pasted
 *     bin/apex               the repository's launcher, which builds nothing here
 *     bin/apex-maelstrom
 *     bin/etcd               a link to bin/apex, which then runs as-etcd
 *     deploy/
 *     docs/                  the manual; pages that it links to keep their paths too
 *     lib/*.jar              what the repository's launcher runs
 *     lib/classes-first.sh   parts of the launchers
 *     lib/environment.sh
 *     lib/find-jdk.sh
 *     lib/release.sh         the commit, and the names and digest of the jars
 *     runtime/               a Java, if there was a JDK for the platform
 * </pre>
 *
 * <p>No ahead-of-time cache, because it is never the same twice. The first server trains one.
 *
 * @param folder the one at the top, {@code apexkv-VERSION}
 * @param sources files by their name in the release, without the folder
 */
record ReleaseFiles(String folder, Map<String, Path> sources) implements ArtifactContent {

  private static final Pattern EXECUTABLE =
      Pattern.compile("(runtime/)?bin/.*|deploy/.*\\.sh|runtime/lib/(jspawnhelper|jexec)");

  ReleaseFiles {
    sources = Map.copyOf(sources);
  }

  /**
   * Those of a repository that was built.
   *
   * @throws IOException if one is missing
   */
  static ReleaseFiles of(Path repository, String version) throws IOException {
    Map<String, Path> sources = new TreeMap<>();
    sources.put("LICENSE", repository.resolve("LICENSE"));
    sources.put("README.md", repository.resolve("docs/guides/release.md"));
    sources.put("bin/apex", repository.resolve("apex"));
    sources.put("bin/apex-maelstrom", repository.resolve("maelstrom/apex-maelstrom"));
    for (String file : new ManualFiles(repository).names()) {
      sources.putIfAbsent(file, repository.resolve(file));
    }
    for (String part : List.of("classes-first.sh", "environment.sh", "find-jdk.sh")) {
      sources.put("lib/" + part, repository.resolve(".mvn").resolve(part));
    }
    jars(repository).forEach(jar -> sources.put("lib/" + jar.getFileName(), jar));
    return new ReleaseFiles("apexkv-" + version, sources);
  }

  /** What the launcher of a repository runs. */
  static List<Path> jars(Path repository) throws IOException {
    try (Stream<Path> built = Files.list(repository.resolve("target/app"))) {
      return built.filter(file -> file.getFileName().toString().endsWith(".jar")).toList();
    }
  }

  /**
   * The text of {@code lib/release.sh}. The launchers load only the jars that it names, so a
   * release can be unpacked over an older one. Their digest names the folder of the ahead-of-time
   * caches, because Java compares only sizes and times.
   */
  static String manifest(Path repository) throws IOException {
    List<Path> jars = jars(repository).stream().sorted().toList();
    CRC32 digest = new CRC32();
    for (Path jar : jars) {
      digest.update(Files.readAllBytes(jar));
    }
    List<String> names = jars.stream().map(jar -> jar.getFileName().toString()).toList();
    return "apexkv_commit='%s'\napexkv_jars=' %s '\napexkv_digest=%08x\n"
        .formatted(
            new Installation(repository).commit(), String.join(" ", names), digest.getValue());
  }

  /** These and all files below a folder, by their names there. */
  ReleaseFiles with(Path more) throws IOException {
    Map<String, Path> all = new TreeMap<>(sources);
    try (Stream<Path> files = Files.walk(more)) {
      files
          .filter(Files::isRegularFile)
          .forEach(file -> all.put(more.relativize(file).toString(), file));
    }
    return new ReleaseFiles(folder, all);
  }

  @Override
  public void writeTo(OutputStream stream) throws IOException {
    try (TarGz archive = new TarGz(stream)) {
      pack(archive);
    }
  }

  /** Packs them, in the order of their names. */
  private void pack(TarGz archive) throws IOException {
    String top = folder + "/";
    archive.folder(top);
    archive.link(top + "apex", "bin/apex");
    Set<String> folders = new HashSet<>(Set.of(top));
    for (Map.Entry<String, Path> source : new TreeMap<>(sources).entrySet()) {
      String name = top + source.getKey();
      for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
        String parent = name.substring(0, slash + 1);
        if (folders.add(parent)) {
          archive.folder(parent);
        }
      }
      byte[] content = Files.readAllBytes(source.getValue());
      archive.file(name, content, EXECUTABLE.matcher(source.getKey()).matches());
    }
    archive.link(top + "bin/etcd", "apex");
  }
}
