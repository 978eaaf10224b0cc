package io.apexkv.bench;

import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A Maven module that is built on demand, because only one benchmark needs its libraries.
 *
 * @param home the checkout
 * @param name the name of its folder in {@code bench}, of its command, and of the property that
 *     adds it to the build
 */
public record BenchModule(Path home, String name) {

  public Path folder() {
    return home.resolve("bench").resolve(name);
  }

  /**
   * @throws UserMistake if {@code home} is not a source checkout
   */
  public void require() {
    if (!Files.exists(folder().resolve("pom.xml"))) {
      throw new UserMistake(
          "this needs ApexKV's sources: there is no module bench/"
              + name
              + " in '"
              + home.toAbsolutePath()
              + "'.",
          "Run it from a checkout: ./apex bench " + name);
    }
  }

  /** Builds {@code target/classes} and {@code target/lib}. On failure, Maven prints the cause. */
  public boolean build() throws IOException {
    return run(
        List.of(
            home.resolve("mvnw").toString(),
            "-B",
            "-q",
            "-f",
            home.resolve("pom.xml").toString(),
            "-Dfast",
            "-D" + name,
            "-pl",
            "bench/" + name,
            "-am",
            "package"));
  }

  /** Runs a program on this terminal, and returns whether it succeeded. */
  public static boolean run(List<String> command) throws IOException {
    return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue() == 0;
  }
}
