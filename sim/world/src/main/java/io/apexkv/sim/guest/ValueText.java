package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Nullable;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
      case Record record when !isPlain(record) ->
          record.getClass().getSimpleName() + of(ContentHash.componentsOf(record));
      default -> value.getClass().isArray() ? ofArray(value) : value.toString();
    };
  }

  /** Whether a value has no array, buffer, set or map, so that its own text shows it. */
  private static boolean isPlain(@Nullable Object value) {
    return switch (value) {
      case null -> true;
      case ByteBuffer _, Set<?> _, Map<?, ?> _ -> false;
      case Optional<?> optional -> isPlain(optional.orElse(null));
      case Map.Entry<?, ?> entry -> isPlain(entry.getKey()) && isPlain(entry.getValue());
      case Collection<?> parts -> parts.stream().allMatch(ValueText::isPlain);
      case Record record -> isPlain(ContentHash.componentsOf(record));
      default -> !value.getClass().isArray();
    };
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
