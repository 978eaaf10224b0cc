package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The top-level folders form no cycle, not even through the dependencies of tests. */
@Tag("check")
class FolderDirectionTest {

  /** Each folder may use those before it. */
  private static final List<String> FOLDERS =
      List.of("kernel", "clients", "runtime", "sim", "bench", "maelstrom", "jepsen", "rules");

  @Test
  void noModuleUsesALaterFolder() throws IOException {
    assertEquals(List.of(), violations(modules()));
  }

  @Test
  void theToolsWouldBeReportedInTheRuntime() throws IOException {
    Map<String, List<String>> modules = modules();
    modules.put("runtime/tools", modules.remove("bench/tools"));
    assertTrue(violations(modules).contains("runtime/tools uses sim/world"));
  }

  /** By module, its own artifact and then those that it uses. */
  private static Map<String, List<String>> modules() throws IOException {
    Map<String, List<String>> modules = new TreeMap<>();
    for (String module : inPom(".", "<module>(.+)</module>")) {
      modules.put(module, inPom(module, "<artifactId>(apexkv-.+)</artifactId>"));
    }
    return modules;
  }

  private static List<String> inPom(String module, String pattern) throws IOException {
    String pom = Files.readString(Path.of("..", module, "pom.xml"));
    return Pattern.compile(pattern).matcher(pom).results().map(match -> match.group(1)).toList();
  }

  private static List<String> violations(Map<String, List<String>> modules) {
    List<String> violations = new ArrayList<>();
    for (var user : modules.entrySet()) {
      for (var used : modules.entrySet()) {
        if (user.getValue().contains(used.getValue().getFirst())
            && rank(used.getKey()) > rank(user.getKey())) {
          violations.add(user.getKey() + " uses " + used.getKey());
        }
      }
    }
    return violations;
  }

  private static int rank(String module) {
    return FOLDERS.indexOf(module.split("/")[0]);
  }
}
