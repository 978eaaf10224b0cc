package io.apexkv.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * A reader follows the README and the next pages from top to bottom, and sees what they show. Only
 * the ports and the folder differ. {@code ExamplesTest} has the guides with Java programs.
 */
@Tag("full")
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
class ManualEndToEndTest {

  private static final Path REPOSITORY = Path.of("..", "..");
  private static final String HOME = "apex.home";
  private static final Pattern SHOWN_PORT = Pattern.compile("\\b[79]00[1-4]\\b");
  private static final Pattern FILE = Pattern.compile("\\w+\\.(backup|jsonl|html)|new-data");
  private static final int FIRST_SHOWN_PORT = 7001;
  private static final int HTTP_OFFSET = 2000;
  private static final int NOT_INSTALLED = 127;

  /** The system's temporary folder may be in memory, and commands would warn of that. */
  static class OnDisk implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      Path target = Files.createDirectories(Path.of("target").toAbsolutePath());
      return Files.createTempDirectory(target, "manual");
    }
  }

  @TempDir(factory = OnDisk.class)
  private Path home;

  private int firstPort;

  @BeforeEach
  void moveIn() {
    System.setProperty(HOME, home.toString());
    do {
      firstPort = Ports.someFree(4).ports().getFirst();
    } while (!Ports.isFree(firstPort + HTTP_OFFSET));
  }

  @AfterEach
  void moveOut() {
    ApexRun.of(List.of("down", "--timeout", "1"));
    System.clearProperty(HOME);
  }

  @Test
  void thePagesWithAClusterAreTrue() throws Exception {
    follow("README.md", true);
    follow("docs/start/first-cluster.md", true);
    // A guide's commands without a prompt are for other machines.
    follow("docs/guides/keyspaces.md", false);
    follow("docs/guides/backup.md", false);
    follow("docs/guides/export.md", false);
  }

  @Test
  void thePageOnTheSimulatorIsTrue() throws Exception {
    String page = "docs/start/simulator.md";
    follow(page, true);
    List<String> rule = lines("kernel/src/main/java/io/apexkv/kernel/raft/CommitRule.java");
    List<String> removed = lines(page).stream().filter(line -> line.startsWith("-  ")).toList();
    assertEquals(1, removed.size());
    assertTrue(rule.contains(removed.getFirst().substring(1)), removed::toString);
  }

  @Test
  void anotherOutputIsNoticed() {
    ShownCommand kill = new ShownCommand("./apex kill 1", "node 3 leads, after 127 ms\n...\nend");
    assertTrue(kill.isShown("node 1 leads,  after 1.5 s\nmore\nend\n"));
    assertFalse(kill.isShown("node 1 waits, after 1.5 s\nend\n"));
    assertFalse(kill.isShown("node 1 leads, after 1.5 s\nend\nmore\n"));
    assertFalse(new ShownCommand("./apex cli INCR visits", "1").isShown("2\n"));
  }

  private void follow(String page, boolean withBare) throws Exception {
    List<ShownCommand> commands = ShownCommand.on(lines(page), withBare);
    assertFalse(commands.isEmpty(), page);
    for (ShownCommand command : commands) {
      String line = withOurPorts(command.line());
      ApexRun run = line.startsWith("./apex ") ? apex(line) : shell(line);
      if (run.exitCode() == NOT_INSTALLED) {
        System.out.println(page + ": not installed, so not checked: " + line);
        continue;
      }
      String story = page + ": " + command.line() + "\n" + run.out() + run.err();
      assertEquals(command.exitCode(), run.exitCode(), story);
      assertTrue(command.isShown(run.out().replace(ours("") + "/", "")), story);
    }
  }

  private String withOurPorts(String line) {
    if (line.equals("./apex up") && !Files.exists(home.resolve(".apex"))) {
      return line + " --ports %d,%d,%d".formatted(firstPort, firstPort + 1, firstPort + 2);
    }
    return SHOWN_PORT
        .matcher(line)
        .replaceAll(port -> "" + (Integer.parseInt(port.group()) - FIRST_SHOWN_PORT + firstPort));
  }

  private ApexRun apex(String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.removeFirst();
    words.replaceAll(word -> FILE.matcher(word).matches() ? ours(word) : word);
    return ApexRun.of(words);
  }

  /** A file in our folder, named as commands print it. */
  private String ours(String file) {
    return Path.of("").toAbsolutePath().relativize(home.resolve(file)).toString();
  }

  private static ApexRun shell(String line) throws Exception {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", line).redirectErrorStream(true);
    shell.environment().put("no_proxy", "localhost");
    Process process = shell.start();
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new ApexRun(process.waitFor(), printed, "");
  }

  private static List<String> lines(String file) throws IOException {
    return Files.readAllLines(REPOSITORY.resolve(file));
  }
}
