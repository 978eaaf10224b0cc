package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.ObjectWriter;

/**
 * A body that leaves the heap while it is made. JSON can be six times as long as the value in it.
 */
record StreamedAnswer(OutputStream out) {

  private static final ObjectWriter WRITER =
      HttpCall.JSON
          .writer()
          .without(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .without(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .without(StreamWriteFeature.FLUSH_PASSED_TO_STREAM);

  void text(String text) throws IOException {
    out.write(text.getBytes(UTF_8));
  }

  /** Writes a JSON object with these members, as one line. */
  void object(Consumer<JsonGenerator> members) throws IOException {
    try (JsonGenerator json = WRITER.createGenerator(out)) {
      json.writeStartObject();
      members.accept(json);
      json.writeEndObject();
    } catch (JacksonIOException broken) {
      throw broken.getCause();
    }
    out.write('\n');
  }

  void flush() throws IOException {
    out.flush();
  }

  /** Tells the client that the body is whole. So it must not be called after an exception. */
  void end() throws IOException {
    out.close();
  }

  /** Writes a member as text if it is UTF-8. Otherwise its name and its value are "Base64". */
  static void bytes(JsonGenerator json, String name, byte[] bytes) {
    if (isUtf8(bytes)) {
      json.writeName(name).writeUTF8String(bytes, 0, bytes.length);
    } else {
      json.writeBinaryProperty(name + "Base64", bytes);
    }
  }

  private static boolean isUtf8(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer dropped = CharBuffer.allocate(256);
    CoderResult result;
    do {
      result = decoder.decode(in, dropped.clear(), true);
    } while (result.isOverflow());
    return !result.isError();
  }
}
