package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Nullable;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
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

  /**
   * @param content tells records with unequal components apart, but not copies
   */
  private record Variant(Record first, String content, String text) {}

  /** By class and own text, the different records that have had them. */
  private final Map<String, List<Variant>> variants = new TreeMap<>();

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
    String components = of(ContentHash.componentsOf(record));
    if (!isPlain(record)) {
      return record.getClass().getSimpleName() + components;
    }
    String own = record.toString();
    String content = ContentHash.of(record) + ContentHash.withoutIdentities(components);
    List<Variant> earlier =
        variants.computeIfAbsent(record.getClass().getName() + " " + own, _ -> new ArrayList<>());
    for (Variant each : earlier) {
      if (each.content.equals(content) || each.first.equals(record)) {
        return each.text;
      }
    }
    earlier.add(new Variant(record, content, earlier.isEmpty() ? own : own + " " + components));
    return earlier.getLast().text;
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
