package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.client.RawFrames;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A request that must change no data, and the responses that the protocol allows for it.
 *
 * @param accepts tests every response except a transient error
 */
record Probe(String description, int command, byte[] payload, Predicate<ByteBuffer> accepts) {
  /** A session that nobody opens. Its commands are validated and logged, but never executed. */
  static final long UNKNOWN_SESSION = 0x5EED_DEAD_5EED_DEADL;

  static Predicate<ByteBuffer> error(ErrorWord... words) {
    return answer ->
        ClientFrame.command(answer, 0) == ClientAnswer.ERROR
            && List.of(words).contains(RawFrames.errorWord(RawFrames.text(answer)));
  }

  /** Encodes bytes, ints and longs as they are, and strings and arrays after their length. */
  static byte[] encode(Object... fields) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Object field : fields) {
      out.writeBytes(
          switch (field) {
            case Byte value -> new byte[] {value};
            case Integer value -> ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
            case Long value -> ByteBuffer.allocate(Long.BYTES).putLong(value).array();
            case String text ->
                concat(encode(text.length()), text.getBytes(StandardCharsets.ISO_8859_1));
            case byte[] bytes -> concat(encode(bytes.length), bytes);
            default -> throw new IllegalArgumentException("no field of a request: " + field);
          });
    }
    return out.toByteArray();
  }

  static byte[] concat(byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  static byte[] remaining(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }
}
