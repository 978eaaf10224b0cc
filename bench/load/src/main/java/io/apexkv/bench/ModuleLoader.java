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
 * The classes of a built {@link BenchModule}, with its own libraries. Those of this program stay
 * hidden: its gRPC, for one, would not find the parts that jetcd adds.
 */
final class ModuleLoader extends URLClassLoader {
  private static final List<String> SHARED =
      List.of("io.apexkv.bench.", "io.apexkv.client.", "io.apexkv.kernel.", "org.slf4j.");

  static {
    registerAsParallelCapable();
  }

  ModuleLoader(BenchModule module) throws IOException {
    super(places(module.folder().resolve("target")), getPlatformClassLoader());
  }

  private static URL[] places(Path target) throws IOException {
    List<URL> places = new ArrayList<>(List.of(target.resolve("classes").toUri().toURL()));
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(target.resolve("lib"), "*.jar")) {
      for (Path jar : jars) {
        places.add(jar.toUri().toURL());
      }
    }
    return places.toArray(URL[]::new);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    return SHARED.stream().anyMatch(name::startsWith)
        ? ModuleLoader.class.getClassLoader().loadClass(name)
        : super.loadClass(name, resolve);
  }
}
