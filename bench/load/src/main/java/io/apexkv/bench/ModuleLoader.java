package io.apexkv.bench;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * An isolated class loader for a built {@link BenchModule} and its libraries. It hides this
 * program's libraries: our gRPC, for example, would not find the providers that jetcd adds.
 */
final class ModuleLoader extends URLClassLoader {
  private static final List<String> SHARED =
      List.of("io.apexkv.bench.", "io.apexkv.client.", "io.apexkv.kernel.", "org.slf4j.");

  static {
    registerAsParallelCapable();
  }

  ModuleLoader(BenchModule module) throws IOException {
    super(urls(module.folder().resolve("target")), getPlatformClassLoader());
  }

  private static URL[] urls(Path target) throws IOException {
    List<URL> urls = new ArrayList<>(List.of(target.resolve("classes").toUri().toURL()));
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(target.resolve("lib"), "*.jar")) {
      for (Path jar : jars) {
        urls.add(jar.toUri().toURL());
      }
    }
    return urls.toArray(URL[]::new);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    return SHARED.stream().anyMatch(name::startsWith)
        ? ModuleLoader.class.getClassLoader().loadClass(name)
        : super.loadClass(name, resolve);
  }
}
