package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Nullable;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The text by which a history compares and shows a value: its {@code toString}, with the contents
 * of arrays and buffers.
 */
final class ValueText {

  /** How arrays and buffers print themselves. */
  private static final Pattern OPAQUE = Pattern.compile("\\[[A-Z][\\w.$;]*@|ByteBufferR?\\[pos=");

  private ValueText() {}

  static String of(@Nullable Object value) {
    String text = String.valueOf(value);
    if (value == null || !OPAQUE.matcher(text).find()) {
      return text;
    }
    return switch (value) {
      case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
      case ByteBuffer buffer -> of(bytesOf(buffer));
      case Optional<?> optional -> "Optional" + ofAll(optional.stream());
      case Map<?, ?> map -> ofAll(map.entrySet().stream());
      case Map.Entry<?, ?> entry -> of(entry.getKey()) + "=" + of(entry.getValue());
      case Collection<?> parts -> ofAll(parts.stream());
      case Record record when !ContentHash.componentsOf(record).isEmpty() ->
          record.getClass().getSimpleName() + ofAll(ContentHash.componentsOf(record).stream());
      default ->
          value.getClass().isArray()
              ? ofAll(IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)))
              : text;
    };
  }

  private static byte[] bytesOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  private static String ofAll(Stream<?> parts) {
    return parts.map(ValueText::of).collect(Collectors.joining(", ", "[", "]"));
  }
}
