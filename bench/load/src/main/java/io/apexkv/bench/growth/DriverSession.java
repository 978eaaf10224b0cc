package io.apexkv.bench.growth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.console.shell.Installation;
import io.apexkv.console.shell.Subprocess;
import io.apexkv.kernel.base.Nullable;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A client library in its own process, behind its driver of clients/conformance/README.md. The
 * answer of a scan is the number of its keys.
 */
final class DriverSession implements Session.Serial {

  static final List<String> LANGUAGES = List.of("java", "python", "js", "go", "rust");

  private static final String BUILT = "../../target/drivers/";

  private final Process driver;

  DriverSession(String language, String address) throws IOException {
    List<String> command = new ArrayList<>(commandOf(language));
    command.addAll(List.of(address, "" + TIMEOUT.toSeconds()));
    driver = in(language, command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  private static List<String> commandOf(String language) {
    String java = "src/test/java/io/apexkv/client/DialogueDriver.java";
    return switch (language) {
      case "java" -> List.of(Subprocess.JAVA, "-cp", System.getProperty("java.class.path"), java);
      case "python" -> List.of("env", "PYTHONPATH=src", "python3", "-B", "tests/driver.py");
      case "js" -> List.of("node", "test/driver.js");
      case "go" -> List.of(BUILT + "go");
      default -> List.of(BUILT + "release/examples/driver");
    };
  }

  /** Builds a language's driver. Returns why it can't run, or null if it can. */
  static @Nullable String prepare(String language) {
    if (!Installation.current().isCheckout()) {
      return "its driver needs a checkout";
    }
    String command =
        switch (language) {
          case "python" -> "python3 --version";
          case "js" -> "node --version";
          case "go" -> "go build -o " + BUILT + "go ./internal/driver";
          case "rust" -> "cargo build --quiet --release --example driver --target-dir " + BUILT;
          default -> "true";
        };
    try {
      Subprocess build =
          Subprocess.run(in(language, List.of(command.split(" ", -1))).redirectErrorStream(true));
      return build.succeeded() ? null : "'" + command + "' failed: " + build.output();
    } catch (IOException missing) {
      return "this machine can't run '" + command + "'";
    }
  }

  private static ProcessBuilder in(String language, List<String> command) {
    File folder = Installation.current().root().resolve("clients", language).toFile();
    return new ProcessBuilder(command).directory(folder);
  }

  @Override
  public String ask(List<String> words) throws IOException {
    driver.outputWriter(UTF_8).append(String.join(" ", words)).append('\n').flush();
    String answer = driver.inputReader(UTF_8).readLine();
    if (answer == null) {
      throw new IOException("the driver has exited");
    }
    return answer.startsWith("KEYS") ? "#" + answer.chars().filter(c -> c == ' ').count() : answer;
  }

  @Override
  public List<Long> pids() {
    return List.of(driver.pid());
  }

  @Override
  public void close() {
    driver.destroyForcibly().onExit().join();
  }
}
