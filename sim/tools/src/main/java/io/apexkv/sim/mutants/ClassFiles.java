package io.apexkv.sim.mutants;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** The class files of the class path. */
public final class ClassFiles {

  private ClassFiles() {}

  public static Optional<byte[]> find(String className) {
    String path = className.replace('.', '/') + ".class";
    try (InputStream stream = ClassFiles.class.getClassLoader().getResourceAsStream(path)) {
      return stream == null ? Optional.empty() : Optional.of(stream.readAllBytes());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
