package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Nullable;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The text by which a history compares and shows a value: its {@code toString}, with the contents
 * of arrays and buffers, and with sets and maps in sorted order.
 */
final class ValueText {

  private ValueText() {}

  static String of(@Nullable Object value) {
    return switch (value) {
      case null -> "null";
      case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
      case ByteBuffer buffer -> of(bytesOf(buffer));
      case Optional<?> optional when optional.isPresent() -> "Optional[" + of(optional.get()) + "]";
      case Map<?, ?> map -> join("{", map.entrySet().stream().map(ValueText::of).sorted(), "}");
      case Map.Entry<?, ?> entry -> of(entry.getKey()) + "=" + of(entry.getValue());
      case Set<?> set -> join("[", set.stream().map(ValueText::of).sorted(), "]");
      case Collection<?> parts -> join("[", parts.stream().map(ValueText::of), "]");
      case Record record -> ofRecord(record);
      default -> value.getClass().isArray() ? ofArray(value) : value.toString();
    };
  }

  /** A record's own {@code toString} decides how it shows its components, and which. */
  private static String ofRecord(Record record) {
    String text = record.toString();
    for (Object component : ContentHash.componentsOf(record)) {
      text =
          text.replaceFirst(
              Pattern.quote(String.valueOf(component)), Matcher.quoteReplacement(of(component)));
    }
    return text;
  }

  private static String ofArray(Object array) {
    return join(
        "[",
        IntStream.range(0, Array.getLength(array)).mapToObj(i -> of(Array.get(array, i))),
        "]");
  }

  private static byte[] bytesOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  private static String join(String opening, Stream<String> parts, String closing) {
    return parts.collect(Collectors.joining(", ", opening, closing));
  }
}
