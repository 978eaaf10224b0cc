package io.apexkv.cli.exchange;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.TextInput;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.input.BoundedInputStream;
import org.apache.commons.io.input.ProxyInputStream;

/**
 * The text that an import reads.
 *
 * @param name for messages
 * @param raw counts the bytes that are read
 * @param bytes the length of the file; 0 if it is not known
 */
record JsonInput(String name, Reader reader, BoundedInputStream raw, long bytes) {

  private static final int BUFFER_BYTES = 64 << 10;

  static JsonInput of(Path file) throws IOException {
    String name = "'" + file + "'";
    if (Files.isDirectory(file)) {
      throw new UserMistake(name + " is a directory.", "Give a file with JSON lines.");
    }
    if (!Files.exists(file)) {
      throw new UserMistake(
          "there is no file " + name + ".", "Give a file, or an address like redis://HOST:PORT.");
    }
    InputStream in = Files.newInputStream(file);
    try {
      return of(in, name, Files.size(file));
    } catch (IOException | UserMistake refused) {
      in.close();
      throw refused;
    }
  }

  /** An export may be gzipped, also in a pipe, which has no name that would say so. */
  static JsonInput of(InputStream in, String name, long bytes) throws IOException {
    BoundedInputStream raw = BoundedInputStream.builder().setInputStream(in).get();
    InputStream buffered = new BufferedInputStream(raw, BUFFER_BYTES);
    buffered.mark(Short.BYTES);
    int magic = buffered.read() | buffered.read() << Byte.SIZE;
    buffered.reset();
    try {
      InputStream plain = magic == GZIPInputStream.GZIP_MAGIC ? gunzip(buffered) : buffered;
      return new JsonInput(name, TextInput.reader(plain), raw, bytes);
    } catch (EOFException | ZipException broken) {
      throw new UserMistake(name + " is a gzip file that is cut off or damaged.", "Copy it again.");
    }
  }

  /** The JDK's stream would take a broken header of a later member for the end of the file. */
  private static InputStream gunzip(InputStream in) throws IOException {
    return new ProxyInputStream(
        GzipCompressorInputStream.builder()
            .setInputStream(in)
            .setDecompressConcatenated(true)
            .get()) {
      @Override
      protected void handleIOException(IOException failed) throws IOException {
        throw failed instanceof EOFException ? failed : new ZipException(failed.getMessage());
      }
    };
  }
}
