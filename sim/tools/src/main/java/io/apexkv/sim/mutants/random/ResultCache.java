package io.apexkv.sim.mutants.random;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.console.text.JsonLine;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;

/**
 * A folder of finished work, with one flat JSON object per file. It lets an interrupted sample
 * resume, and lets several processes share a sample: each locks the file that it is computing.
 */
final class ResultCache {
  /** A unit of work. Its file name must identify all inputs that its result depends on. */
  record Task<T>(
      String file,
      Supplier<T> compute,
      BiConsumer<T, JsonGenerator> write,
      Function<Map<String, String>, T> read) {}

  private final Optional<Path> folder;

  /**
   * @param folder must exist; if empty, nothing is cached
   */
  ResultCache(Optional<Path> folder) {
    this.folder = folder;
  }

  /** Returns the results in the order of the tasks. Tasks of other processes are awaited last. */
  <T> List<T> computeAll(List<Task<T>> tasks, Consumer<T> onResult) throws IOException {
    Map<Integer, T> results = new TreeMap<>();
    for (boolean waits : List.of(false, true)) {
      for (int i = 0; i < tasks.size(); i++) {
        Optional<T> result =
            results.containsKey(i) ? Optional.empty() : compute(tasks.get(i), waits);
        if (result.isPresent()) {
          results.put(i, result.get());
          onResult.accept(result.get());
        }
      }
    }
    return List.copyOf(results.values());
  }

  private <T> Optional<T> compute(Task<T> task, boolean waits) throws IOException {
    if (folder.isEmpty()) {
      return Optional.of(task.compute.get());
    }
    try (RandomAccessFile file =
            new RandomAccessFile(folder.get().resolve(task.file).toFile(), "rw");
        FileLock lock = waits ? file.getChannel().lock() : file.getChannel().tryLock()) {
      if (lock == null) {
        return Optional.empty();
      }
      byte[] stored = new byte[Math.toIntExact(file.length())];
      file.readFully(stored);
      try {
        return Optional.of(task.read.apply(fields(new String(stored, UTF_8))));
      } catch (JacksonException | IllegalArgumentException emptyOrTorn) {
        file.setLength(0);
      }
      T result = task.compute.get();
      file.write((JsonLine.object(json -> task.write.accept(result, json)) + "\n").getBytes(UTF_8));
      return Optional.of(result);
    }
  }

  private static Map<String, String> fields(String text) {
    Map<String, String> fields = new TreeMap<>();
    try (JsonParser json = JsonLine.parser(text)) {
      json.nextToken();
      for (String name = json.nextName(); name != null; name = json.nextName()) {
        json.nextToken();
        fields.put(name, json.getString());
      }
    }
    return fields;
  }
}
