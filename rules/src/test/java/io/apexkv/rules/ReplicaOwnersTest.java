package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each message that Raft owes to a replica has one owner. The compiler can't enforce that. */
@Tag("check")
class ReplicaOwnersTest {

  private static final Pattern OWED = Pattern.compile("\\bOwed\\.([A-Z_]+)");

  @Test
  void oneClassOwesAndSettlesEachMessage() throws IOException {
    Map<String, Set<String>> owners = new TreeMap<>();
    for (Path file : ProductionSources.all()) {
      OWED.matcher(Files.readString(file))
          .results()
          .forEach(
              use ->
                  owners
                      .computeIfAbsent(use.group(1), _ -> new TreeSet<>())
                      .add(file.getFileName().toString()));
    }
    assertFalse(owners.isEmpty());
    owners.forEach((message, files) -> assertEquals(1, files.size(), message + " in " + files));
  }
}
