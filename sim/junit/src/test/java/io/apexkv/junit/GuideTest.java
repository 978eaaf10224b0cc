package io.apexkv.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/**
 * The guide docs/guides/testing.md tells the truth: its code is what runs here, and fails as it
 * says.
 */
@Tag("full")
@Tag("long")
class GuideTest {

  /** Code between two comments. */
  private static final Pattern FRAGMENT =
      Pattern.compile("// begin: \\w+\\n(.*?)// end", Pattern.DOTALL);

  private static final String GUIDE = read(Path.of("..", "..", "docs", "guides", "testing.md"));

  @Test
  void itsCodeIsWhatRunsHere() {
    int fragments = 0;
    String own = "src/test/java/io/apexkv/junit/";
    for (String file :
        List.of(
            own + "Invoices.java",
            own + "InvoicesExample.java",
            "../spring/src/test/java/io/apexkv/spring/SpringBeanTest.java")) {
      String code = read(Path.of(file));
      Matcher fragment = FRAGMENT.matcher(code);
      while (fragment.find()) {
        String shown = fragment.group(1).stripTrailing().stripIndent();
        assertTrue(GUIDE.contains(shown) || GUIDE.contains(shown.indent(2)), shown);
        fragments++;
      }
    }
    assertEquals(4, fragments);
  }

  /** An old Surefire finds no test, and the build succeeds all the same. */
  @Test
  void itsPomHasThePluginsThatWeUse() {
    String ours = read(Path.of("..", "..", "pom.xml"));
    for (String plugin : List.of("maven-compiler-plugin", "maven-surefire-plugin")) {
      assertEquals(versionOf(plugin, ours), versionOf(plugin, GUIDE));
    }
  }

  private static String versionOf(String plugin, String pom) {
    Matcher version =
        Pattern.compile(plugin + "</artifactId>\\s*<version>([^<]+)</version>").matcher(pom);
    assertTrue(version.find(), plugin);
    return version.group(1);
  }

  @Test
  void theUnfencedWriteFailsAsTheGuideShows() {
    List<String> failures = failuresOf(InvoicesExample.class);
    String shrunk =
        failures.stream().filter(each -> each.contains("Faults needed")).findAny().orElseThrow();
    assertTrue(GUIDE.contains("\n\n" + shrunk.indent(4) + "\n"), shrunk);
    assertTrue(failures.stream().anyMatch(each -> each.startsWith("expected: <2> but was: <1>")));
  }

  @Test
  void aFailedTestWritesItsPage(@TempDir Path folder) throws IOException {
    EngineTestKit.engine("junit-jupiter")
        .selectors(selectClass(InvoicesExample.class))
        .configurationParameter(ApexTestExtension.PAGES, folder.toString())
        .execute();
    try (Stream<Path> pages = Files.list(folder)) {
      Path page =
          pages.filter(each -> each.toString().contains("-shrunk-")).findAny().orElseThrow();
      assertTrue(
          page.getFileName().toString().startsWith("InvoicesExample.noNumberIsIssuedTwice-"));
      assertTrue(read(page).contains("but was: "));
      assertTrue(read(page).contains("\"keys\":[\"\\\"{invoice}:last"), "keys have their names");
      assertTrue(read(page).contains(": PAUSED for "));
      assertTrue(read(page).contains("\"replay\":\"@ApexTest(seed = "));
    }
  }

  static class FailsEarly {
    @BeforeEach
    void prepare() {
      throw new IllegalStateException("no money");
    }

    @ApexTest(seed = 7, groups = 2)
    void neverRuns() {}
  }

  @Test
  void aFailureBeforeTheTestNamesItsSeedToo() {
    String message = failuresOf(FailsEarly.class).getFirst();
    assertTrue(message.contains("no money\nTo repeat it alone: @ApexTest(seed = 7, groups = 2)"));
  }

  private static List<String> failuresOf(Class<?> tests) {
    return testsOf(tests).failed().stream()
        .map(event -> event.getRequiredPayload(TestExecutionResult.class))
        .map(result -> String.valueOf(result.getThrowable().orElseThrow().getMessage()))
        .toList();
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Events testsOf(Class<?> tests) {
    return EngineTestKit.engine("junit-jupiter")
        .selectors(selectClass(tests))
        .execute()
        .testEvents();
  }
}
