package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.guest.Counterexample;
import io.apexkv.sim.guest.Simulation;
import io.apexkv.sim.plan.GuestPlanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The guide docs/guides/own-simulation.md and its example project have the code of this package,
 * and what that code prints.
 */
@Tag("full")
@Tag("long")
class OwnSimulationGuideTest {

  private static final Path REPOSITORY = Path.of("..", "..");
  private static final String GUIDE = read(REPOSITORY.resolve("docs/guides/own-simulation.md"));
  private static final Path PROJECT = REPOSITORY.resolve("docs/examples/counter");

  @Test
  void itsCodeIsWhatRunsHere() {
    for (String name : List.of("Message", "Counter", "CounterClient", "MendedCounter")) {
      assertEquals(source(name), published(name));
    }
    assertEquals(
        source("CounterTest").replace("MendedCounter::", "Counter::"), published("CounterTest"));
  }

  @Test
  void itsExcerptsAreFromTheProject() {
    String code =
        published("Counter")
            + published("CounterClient")
            + published("CounterTest")
            + published("MendedCounter");
    // The later block, a call of replay, is not in the project.
    String steps = GUIDE.substring(0, GUIDE.indexOf("## Keep a failure as a test"));
    Matcher block = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL).matcher(steps);
    int excerpts = 0;
    while (block.find()) {
      assertTrue(code.contains(block.group(1).replaceAll("(?m)^(?=.)", "  ")), block.group(1));
      excerpts++;
    }
    assertEquals(5, excerpts);
  }

  @Test
  void theBugIsFoundAndShrunkAsItSays() {
    Counterexample found =
        assertThrows(Counterexample.class, () -> CounterTest.simulation(Counter::new).run(1, 100));
    assertShown("```\n" + String.valueOf(found.getMessage()).replace('\\', '/') + "\n```");
    assertShown(found.plan().indent(4));
    assertShown(
        "node 2 starts with value 191 in ballot 3901; it died with value 227 in ballot 4643");
    assertTrue(
        read(found.page())
            .contains(
                "node 2 starts with value 191 in ballot 3901; it died with value 227 in ballot"
                    + " 4643"));

    assertThrows(
        Counterexample.class, () -> CounterTest.simulation(Counter::new).replay(found.plan()));
    CounterTest.simulation(MendedCounter::new).replay(found.plan());
  }

  @Test
  void theMendedCounterPassesAsItSays() {
    assertShown("    " + CounterTest.simulation(MendedCounter::new).run(1, 100) + "\n");
  }

  @Test
  void itNamesEverySettingAndFault() {
    for (Method method : Simulation.class.getMethods()) {
      if (method.getDeclaringClass() == Simulation.class) {
        assertShown(method.getName() + "(");
      }
    }
    GuestPlanner.KINDS.forEach(kind -> assertShown("`" + kind.label() + "`"));
  }

  @Test
  void itsPomHasTheVersionsThatWeUse() {
    String ours = read(REPOSITORY.resolve("pom.xml"));
    String its = read(PROJECT.resolve("pom.xml"));
    for (String artifact : List.of("maven-compiler-plugin", "maven-surefire-plugin")) {
      assertEquals(versionOf(artifact, ours), versionOf(artifact, its));
    }
    assertEquals(versionOf("apexkv", ours), versionOf("apexkv-sim", its));
  }

  private static String versionOf(String artifact, String pom) {
    Matcher version = Pattern.compile(artifact + "</artifactId>\\s*<version>([^<]+)<").matcher(pom);
    assertTrue(version.find(), artifact);
    return version.group(1);
  }

  private static void assertShown(String text) {
    assertTrue(GUIDE.contains(text), "the guide lacks:\n" + text);
  }

  private static String source(String name) {
    return read(Path.of("src", "test", "java", "example", name + ".java"));
  }

  private static String published(String name) {
    return read(PROJECT.resolve("src/test/java/example/" + name + ".java"));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
