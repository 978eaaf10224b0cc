package io.apexkv.tools.dist;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The content of a release artifact. */
interface ArtifactContent {

  /** Writes the content, and may close the stream. */
  void writeTo(OutputStream stream) throws IOException;

  /** Writes a file atomically, and returns its SHA-256. */
  default String save(Path file) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    try {
      MessageDigest digest = sha256();
      try (OutputStream stream = Files.newOutputStream(fresh)) {
        writeTo(new DigestOutputStream(stream, digest));
      }
      Files.move(fresh, file, StandardCopyOption.REPLACE_EXISTING);
      return HexFormat.of().formatHex(digest.digest());
    } finally {
      Files.deleteIfExists(fresh);
    }
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java has SHA-256", impossible);
    }
  }
}
