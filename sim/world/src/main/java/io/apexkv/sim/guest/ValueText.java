package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Nullable;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The text by which a history compares and shows a value: its {@code toString}, with the contents
 * of arrays and buffers, and with sets and maps in sorted order. Each run has its own instance.
 */
final class ValueText {

  /** By class and text, the first record that had them. */
  private final Map<String, Record> firstRecords = new TreeMap<>();

  /** The texts of records, by class, own text and hash of the components. */
  private final Map<String, String> recordTexts = new TreeMap<>();

  String of(@Nullable Object value) {
    return switch (value) {
      case null -> "null";
      case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
      case ByteBuffer buffer -> of(bytesOf(buffer));
      case Optional<?> optional when optional.isPresent() -> "Optional[" + of(optional.get()) + "]";
      case Map<?, ?> map -> join("{", map.entrySet().stream().map(this::of).sorted(), "}");
      case Map.Entry<?, ?> entry -> of(entry.getKey()) + "=" + of(entry.getValue());
      case Set<?> set -> join("[", set.stream().map(this::of).sorted(), "]");
      case Collection<?> parts -> join("[", parts.stream().map(this::of), "]");
      case Record record -> ofRecord(record);
      default -> value.getClass().isArray() ? ofArray(value) : value.toString();
    };
  }

  /** A record's own text stands for it, unless it hides a difference from an earlier record. */
  private String ofRecord(Record record) {
    if (!isPlain(record)) {
      return record.getClass().getSimpleName() + of(ContentHash.componentsOf(record));
    }
    String own = record.toString();
    String key = record.getClass().getName() + " " + own;
    String variant = ContentHash.of(record) + " " + key;
    String text = recordTexts.get(variant);
    if (text == null) {
      boolean isLikeFirst = record.equals(firstRecords.computeIfAbsent(key, _ -> record));
      text = isLikeFirst ? own : own + " " + of(ContentHash.componentsOf(record));
      recordTexts.put(variant, text);
    }
    return text;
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

  private String ofArray(Object array) {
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
