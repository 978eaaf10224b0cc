package io.apexkv.sim.guest;

import io.apexkv.kernel.base.Nullable;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A hash of what a message says. It looks into records, arrays, buffers, collections, maps and
 * optionals. Of any other object it sees only the text, without the identities of objects in it.
 */
final class ContentHash {

  /** As in {@code [B@1b6d3586}. It differs between two runs that do the same. */
  private static final Pattern IDENTITY = Pattern.compile("@[0-9a-f]{1,8}\\b");

  private static final long ODD = 0x9E3779B97F4A7C15L;

  /** The accessors of a record; none if its module is closed to us. */
  private static final ClassValue<List<Method>> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          return Arrays.stream(type.getRecordComponents())
              .map(RecordComponent::getAccessor)
              .filter(Method::trySetAccessible)
              .toList();
        }
      };

  private ContentHash() {}

  static long of(@Nullable Object value) {
    if (value == null) {
      return 0;
    }
    return switch (value) {
      case String text -> text.hashCode();
      case Number number -> number.toString().hashCode();
      case byte[] bytes -> Arrays.hashCode(bytes);
      case ByteBuffer buffer -> buffer.hashCode();
      case Optional<?> optional -> of(optional.orElse(null));
      case Map<?, ?> map -> then(of(map.keySet()), map.values());
      case Collection<?> parts -> ofAll(parts);
      case Record record when !ACCESSORS.get(record.getClass()).isEmpty() -> ofRecord(record);
      default ->
          value.getClass().isArray()
              ? ofArray(value)
              : withoutIdentities(value.toString()).hashCode();
    };
  }

  static String withoutIdentities(String text) {
    return IDENTITY.matcher(text).replaceAll("");
  }

  private static long ofAll(Collection<?> parts) {
    long hash = 1;
    for (Object part : parts) {
      hash = then(hash, part);
    }
    return hash;
  }

  private static long ofArray(Object array) {
    long hash = 1;
    for (int i = 0; i < Array.getLength(array); i++) {
      hash = then(hash, Array.get(array, i));
    }
    return hash;
  }

  private static long ofRecord(Record record) {
    long hash = of(record.getClass().getName());
    for (Object component : componentsOf(record)) {
      hash = then(hash, component);
    }
    return hash;
  }

  /** Empty if the record's module is closed to us. */
  static List<Object> componentsOf(Record record) {
    List<Object> components = new ArrayList<>();
    for (Method accessor : ACCESSORS.get(record.getClass())) {
      try {
        components.add(accessor.invoke(record));
      } catch (ReflectiveOperationException failed) {
        throw new IllegalArgumentException("cannot read a record with " + accessor, failed);
      }
    }
    return components;
  }

  private static long then(long hash, @Nullable Object part) {
    return Long.rotateLeft(hash * ODD, 29) + of(part);
  }
}
