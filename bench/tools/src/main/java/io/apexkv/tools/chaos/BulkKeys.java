package io.apexkv.tools.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.client.ApexClient;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A data set that exceeds the nodes' memory. Each value repeats its key and its generation. So a
 * sector of an SSTable shows which key it holds, and a read shows a resurrected older value.
 */
final class BulkKeys {
  private static final int VALUE_BYTES = 4_000;
  private static final int IN_FLIGHT = 256;
  private static final Pattern NAME = Pattern.compile("bulk-(\\d+)#");

  private final ApexClient client;

  /** How often each key was changed. Every second change is a deletion. */
  private final int[] generations;

  BulkKeys(ApexClient client, long bytes) {
    this.client = client;
    generations = new int[(int) Math.ceilDiv(bytes * 16 / 15, VALUE_BYTES)]; // load deletes 1/16
  }

  /** The key whose value is in these bytes, if any. */
  static OptionalInt keyIn(ByteBuffer sector) {
    Matcher name = NAME.matcher(ISO_8859_1.decode(sector));
    return name.find() ? OptionalInt.of(Integer.parseInt(name.group(1))) : OptionalInt.empty();
  }

  static String name(int key) {
    return "bulk-" + key;
  }

  private Optional<String> expected(int key) {
    int generation = generations[key];
    String unit = name(key) + "#" + generation + " ";
    return generation > 0 && generation % 2 == 0
        ? Optional.empty()
        : Optional.of(unit.repeat(Math.ceilDiv(VALUE_BYTES, unit.length())));
  }

  /** Writes all keys, then overwrites an eighth, and deletes half of those. */
  void load() {
    pipeline(every(1), this::write);
    pipeline(every(8), this::change);
    pipeline(every(16), this::change);
  }

  /** Overwrites or deletes a key. */
  CompletableFuture<Boolean> change(int key) {
    generations[key]++;
    return write(key);
  }

  private CompletableFuture<Boolean> write(int key) {
    return expected(key)
        .map(value -> client.putAsync(name(key), value))
        .orElseGet(() -> client.deleteAsync(name(key)));
  }

  /** Whether a read returns the key's last write. */
  CompletableFuture<Boolean> verify(int key) {
    return client.getAsync(name(key)).thenApply(expected(key)::equals);
  }

  /** Reads all keys, and returns those that differ from their last write. */
  List<String> lost() {
    return pipeline(every(1), this::verify);
  }

  int count() {
    return generations.length;
  }

  private int[] every(int step) {
    return IntStream.iterate(0, key -> key < count(), key -> key + step).toArray();
  }

  /** Sends a request for each key, and returns the keys whose result is false. */
  private static List<String> pipeline(int[] keys, IntFunction<CompletableFuture<Boolean>> send) {
    List<String> rejected = new ArrayList<>();
    Deque<CompletableFuture<Boolean>> inFlight = new ArrayDeque<>();
    int sent = 0;
    for (int key : keys) {
      while (sent < keys.length && inFlight.size() < IN_FLIGHT) {
        inFlight.add(send.apply(keys[sent++]));
      }
      if (!inFlight.remove().join()) {
        rejected.add(name(key));
      }
    }
    return rejected;
  }
}
