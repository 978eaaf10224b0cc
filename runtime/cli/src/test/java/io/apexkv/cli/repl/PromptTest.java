package io.apexkv.cli.repl;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.client.Watch;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The prompt in a process of its own, at the terminal that {@code script} makes. */
class PromptTest {

  private static final Path SCRIPT = Path.of("/usr/bin/script");

  @TempDir private Path home;

  /** JLine asked the terminal something once, and threw away what came before the answer. */
  @Test
  void whatIsTypedBeforeThePromptAppearsIsRun() throws Exception {
    assumeTrue(
        Files.isExecutable(SCRIPT) && System.getProperty("os.name").equals("Linux"),
        "only Linux has this 'script'");
    ProcessBuilder builder =
        new ProcessBuilder(
            SCRIPT.toString(),
            "-qec",
            "exec \"$JAVA\" --enable-native-access=ALL-UNNAMED -Duser.home=\"$HOME\" '"
                + Typist.class.getName()
                + "'",
            home.resolve("typescript").toString());
    builder.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("HOME", home.toString());
    builder.environment().put("SHELL", "/bin/sh");
    builder.environment().put("TERM", "xterm-256color");
    Path screen = home.resolve("screen");
    Process process = builder.redirectOutput(screen.toFile()).start();
    try {
      process.getOutputStream().write("PUT a 1\rPUT b 2\rEXIT\r".getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
      boolean ended = process.waitFor(30, TimeUnit.SECONDS);
      String shown = Files.readString(screen);
      assertTrue(ended, shown);
      assertTrue(shown.contains("request 1") && shown.contains("request 2"), shown);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /** Runs a prompt without a cluster, and tells what it is asked for. */
  static final class Typist {

    private Typist() {}

    /** Hands all lines on. */
    public static void main(String[] arguments) throws Exception {
      TimeUnit.MILLISECONDS.sleep(300); // for the lines to be there first
      PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
      Screen screen = new Screen(out, out, true, false);
      Interpreter interpreter = new Interpreter(target(out), screen, Interpreter.Form.WORDS);
      new Prompt(interpreter, screen).run("Hello");
    }

    private static Interpreter.Target target(PrintWriter out) {
      return new Interpreter.Target() {
        @Override
        public Watch watch(WatchRequest request) {
          throw new AssertionError("nobody watches in this test");
        }

        private int asked;

        @Override
        public Outcome ask(ClientRequest request) {
          asked++;
          out.println("request " + asked);
          return new Outcome.Done();
        }

        @Override
        public @Nullable String address() {
          return null;
        }

        @Override
        public @Nullable ClusterView view() {
          return null;
        }
      };
    }
  }
}
