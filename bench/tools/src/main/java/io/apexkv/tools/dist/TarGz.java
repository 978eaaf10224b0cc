package io.apexkv.tools.dist;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * Writes a gzipped tar archive whose bytes depend only on its content: every entry has the same
 * time and belongs to user and group 0.
 */
final class TarGz implements AutoCloseable {

  /** As in the jars ({@code project.build.outputTimestamp}). */
  private static final FileTime TIME = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

  private final TarArchiveOutputStream out;

  /** Writes to a stream, which {@link #close} closes. */
  TarGz(OutputStream archive) throws IOException {
    // Java's gzip header has no time, and no system.
    out = new TarArchiveOutputStream(new GZIPOutputStream(archive, 1 << 16), "UTF-8");
  }

  /** A folder; its name ends in a slash. */
  void folder(String name) throws IOException {
    add(new TarArchiveEntry(name, TarConstants.LF_DIR), 0755, new byte[0]);
  }

  /** A symbolic link. */
  void link(String name, String target) throws IOException {
    TarArchiveEntry link = new TarArchiveEntry(name, TarConstants.LF_SYMLINK);
    link.setLinkName(target);
    add(link, 0777, new byte[0]);
  }

  /** A file that may be run, or just read. */
  void file(String name, byte[] content, boolean executable) throws IOException {
    add(new TarArchiveEntry(name, TarConstants.LF_NORMAL), executable ? 0755 : 0644, content);
  }

  private void add(TarArchiveEntry entry, int mode, byte[] content) throws IOException {
    entry.setMode(mode);
    entry.setSize(content.length);
    entry.setLastModifiedTime(TIME);
    entry.setIds(0, 0);
    entry.setNames("", "");
    out.putArchiveEntry(entry);
    out.write(content);
    out.closeArchiveEntry();
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
