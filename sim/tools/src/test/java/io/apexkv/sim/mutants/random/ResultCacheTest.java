package io.apexkv.sim.mutants.random;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultCacheTest {
  private final List<Integer> computed = new ArrayList<>();

  private ResultCache.Task<Integer> task(int number) {
    return new ResultCache.Task<>(
        number + ".json",
        () -> {
          computed.add(number);
          return number;
        },
        (result, json) -> json.writeNumberProperty("n", result),
        fields -> Integer.parseInt(fields.getOrDefault("n", "")));
  }

  @Test
  void resumesAndRecomputesTornFiles(@TempDir Path folder) throws IOException {
    ResultCache cache = new ResultCache(Optional.of(folder));
    cache.computeAll(List.of(task(10), task(20)), _ -> {});
    Files.writeString(folder.resolve("20.json"), "{\"n\":2");

    for (int run = 0; run < 2; run++) {
      assertEquals(
          List.of(10, 20, 30), cache.computeAll(List.of(task(10), task(20), task(30)), _ -> {}));
    }
    assertEquals(List.of(10, 20, 20, 30), computed);
  }
}
