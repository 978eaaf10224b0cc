package io.apexkv.console.shell;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * Decodes a stream, and turns each invalid byte into a lone surrogate. Java's own readers would put
 * one character in the place of all, and so lose the bytes.
 */
final class LenientReader extends Reader {

  private static final int BUFFER_BYTES = 8192;

  private final InputStream in;
  private final CharsetDecoder decoder;
  private final boolean keepsBytes;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES);
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_BYTES).flip();
  private boolean hasEnded;

  LenientReader(InputStream in, Charset charset) {
    this.in = in;
    decoder = charset.newDecoder();
    keepsBytes = charset.equals(StandardCharsets.UTF_8);
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    while (!chars.hasRemaining()) {
      if (hasEnded) {
        return -1;
      }
      fill();
    }
    int count = Math.min(length, chars.remaining());
    chars.get(target, offset, count);
    return count;
  }

  private void fill() throws IOException {
    int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
    hasEnded = count < 0;
    bytes.position(bytes.position() + Math.max(0, count)).flip();
    chars.clear();
    CoderResult result = decoder.decode(bytes, chars, hasEnded);
    while (result.isError()) {
      for (int i = 0; i < result.length(); i++) {
        byte invalid = bytes.get();
        chars.put(keepsBytes ? ByteText.charOf(invalid) : Character.MIN_LOW_SURROGATE);
      }
      result = decoder.decode(bytes, chars, hasEnded);
    }
    bytes.compact();
    chars.flip();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
