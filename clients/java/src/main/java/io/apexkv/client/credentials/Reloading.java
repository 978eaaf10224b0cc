package io.apexkv.client.credentials;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * A credential that is reloaded on use if its files have changed. While the files are missing or
 * invalid, as in the middle of a rotation, the last valid credential stays in use. Thread-safe.
 *
 * @param <T> the parsed credential
 */
public final class Reloading<T> implements Supplier<T> {

  private static final long UNREADABLE = -1;

  private final List<Path> files;
  private final Callable<T> reload;
  private T current;

  /** Empty at first: the files may have changed since the caller read them. */
  private List<Long> loaded = List.of();

  /**
   * @param initial loaded by the caller, so that invalid files are an error at startup
   * @param reload throws if the files are unusable, and is then called again at the next use
   */
  public Reloading(List<Path> files, T initial, Callable<T> reload) {
    this.files = List.copyOf(files);
    this.reload = reload;
    current = initial;
  }

  @Override
  public synchronized T get() {
    List<Long> present = checksums(files);
    if (!present.equals(loaded) && !present.contains(UNREADABLE)) {
      try {
        current = reload.call();
        loaded = present;
      } catch (Exception unusable) {
        return current;
      }
    }
    return current;
  }

  /** Detects changes by content, because tools swap symbolic links and preserve timestamps. */
  public static List<Long> checksums(List<Path> files) {
    return files.stream().map(Reloading::checksum).toList();
  }

  private static long checksum(Path file) {
    if (!Files.isRegularFile(file)) { // a pipe can be read only once
      return UNREADABLE;
    }
    try (InputStream in = Files.newInputStream(file)) {
      CRC32C crc = new CRC32C();
      crc.update(in.readNBytes(PemFile.MAX_BYTES));
      return crc.getValue();
    } catch (IOException unreadable) {
      return UNREADABLE;
    }
  }
}
