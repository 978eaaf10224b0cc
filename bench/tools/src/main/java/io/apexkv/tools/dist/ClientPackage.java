package io.apexkv.tools.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An installable package of a client library: a wheel, npm package or crate. The clients are
 * source-only, so no language toolchain is needed, and none can change the bytes.
 *
 * @param name the file name, with the version from the client's manifest
 */
record ClientPackage(String name, ArtifactContent content) {

  /** The wheel, the npm package and the crate of a repository. */
  static List<ClientPackage> all(Path repository) throws IOException {
    Path clients = repository.resolve("clients");
    return List.of(
        wheel(clients.resolve("python")),
        npm(clients.resolve("js")),
        crate(clients.resolve("rust")));
  }

  private static ClientPackage wheel(Path client) throws IOException {
    PackageManifest project = PackageManifest.table(client.resolve("pyproject.toml"), "project");
    SortedMap<String, byte[]> modules =
        read(client.resolve("src"), List.of("apexkv"), ".py", ".typed");
    Wheel wheel = new Wheel(client, project, modules);
    return new ClientPackage(project.nameAndVersion() + "-py3-none-any.whl", wheel::writeTo);
  }

  private static ClientPackage npm(Path client) throws IOException {
    PackageManifest manifest = PackageManifest.json(client.resolve("package.json"));
    SortedMap<String, byte[]> files = read(client, manifest.list("files"), ".js", ".ts");
    files.putAll(read(client, List.of("LICENSE", "README.md", "package.json")));
    return new ClientPackage(manifest.nameAndVersion() + ".tgz", tarGz("package", files));
  }

  private static ClientPackage crate(Path client) throws IOException {
    PackageManifest manifest = PackageManifest.table(client.resolve("Cargo.toml"), "package");
    SortedMap<String, byte[]> files = read(client, manifest.list("include"), ".rs");
    files.putAll(read(client, List.of("Cargo.lock", "Cargo.toml")));
    String top = manifest.nameAndVersion();
    return new ClientPackage(top + ".crate", tarGz(top, files));
  }

  /** Reads the named files and folders. Folders are filtered by extension: no caches or backups. */
  private static SortedMap<String, byte[]> read(Path root, List<String> names, String... extensions)
      throws IOException {
    SortedMap<String, byte[]> files = new TreeMap<>();
    for (String name : names) {
      Path named = root.resolve(name);
      try (Stream<Path> below = Files.walk(named)) {
        for (Path file : below.filter(Files::isRegularFile).toList()) {
          if (file.equals(named) || Stream.of(extensions).anyMatch(file.toString()::endsWith)) {
            files.put(root.relativize(file).toString(), Files.readAllBytes(file));
          }
        }
      }
    }
    return files;
  }

  private static ArtifactContent tarGz(String top, SortedMap<String, byte[]> files) {
    return stream -> {
      try (TarGz archive = new TarGz(stream)) {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
          archive.file(top + "/" + file.getKey(), file.getValue(), false);
        }
      }
    };
  }
}
