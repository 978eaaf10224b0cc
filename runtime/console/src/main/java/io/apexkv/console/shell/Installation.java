package io.apexkv.console.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The folder that ApexKV runs from: a source checkout, or an unpacked release archive.
 *
 * @param root the folder that contains {@code apex}, {@code deploy} and {@code docs}
 */
public record Installation(Path root) {

  /** The launcher sets this property only in a checkout. */
  private static final String CHECKOUT = "apex.home";

  /** The installation that the launcher names. Without a launcher, the current directory. */
  public static Installation current() {
    String release = System.getProperty("apex.release", "");
    return new Installation(Path.of(System.getProperty(CHECKOUT, release)));
  }

  /** Where commands keep files by default: the checkout, or the current directory of a release. */
  public static Path workspace() {
    return Path.of(System.getProperty(CHECKOUT, ""));
  }

  /** Whether this is the root of ApexKV's sources, and not any other Maven module. */
  public boolean isCheckout() {
    return Files.exists(root.resolve("pom.xml")) && Files.exists(root.resolve("apex"));
  }

  /** The abbreviated commit, with {@code -dirty} for a modified checkout; or {@code unknown}. */
  public String commit() {
    return Optional.ofNullable(System.getProperty("apex.commit")) // a release archive
        .or(() -> Optional.ofNullable(getClass().getPackage().getImplementationVersion())) // Spark
        .or(() -> git("describe", "--always", "--dirty", "--abbrev=12", "--exclude=*"))
        .orElse("unknown");
  }

  /** The output of a git command. Empty if it fails, or if this is not a git checkout. */
  public Optional<String> git(String... arguments) {
    if (!Files.exists(root.resolve(".git"))) {
      return Optional.empty(); // git would use an enclosing repository
    }
    List<String> command = new ArrayList<>(List.of("git", "-C", root.toString()));
    command.addAll(List.of(arguments));
    try {
      Subprocess git =
          Subprocess.run(
              new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD));
      return git.succeeded() ? Optional.of(git.output()) : Optional.empty();
    } catch (IOException noGit) {
      return Optional.empty();
    }
  }
}
