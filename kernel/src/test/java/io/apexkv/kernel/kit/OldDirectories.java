package io.apexkv.kernel.kit;

import io.apexkv.kernel.FileId;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The data directories in {@code resources/old-directories}, which 0.3.0 wrote below level 4. */
public final class OldDirectories {

  private OldDirectories() {}

  /** A new copy of the files of one node. */
  public static Map<FileId, byte[]> files(String archive, int node) {
    Map<FileId, byte[]> files = new TreeMap<>();
    InputStream bytes =
        OldDirectories.class.getResourceAsStream("/old-directories/" + archive + ".zip");
    try (ZipInputStream zip = new ZipInputStream(Objects.requireNonNull(bytes, archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        String[] name = entry.getName().split("/", -1);
        if (Integer.parseInt(name[0]) == node) {
          FileId file = new FileId(FileId.Kind.valueOf(name[1]), Long.parseLong(name[2], 16));
          files.put(file, zip.readAllBytes());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }
}
