package io.apexkv.cli.config;

import io.apexkv.console.command.PathConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.InitializationException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Does for values from the environment and the config file what a shell does for arguments: removes
 * quotes, and expands variables and {@code ~}.
 */
final class ValueExpander {
  /** An escaped dollar sign, a reference in braces, or $NAME and Kubernetes' $(NAME). */
  private static final Pattern REFERENCE =
      Pattern.compile("\\$(?:\\$|\\{(?:[^{}]++|\\{[^{}]*+})*+}|([A-Za-z_]\\w*|\\(\\w+\\)))");

  /** Docker's --env-file passes quotes on. */
  private static final Pattern QUOTED = Pattern.compile("^([\"'])(.+)\\1$");

  /** Bounds the nesting of defaults, which picocli expands recursively. */
  private static final int MAX_CHARS = 4096;

  private final Map<String, String> environment;
  private final Consumer<String> warnings;

  ValueExpander(Map<String, String> environment, Consumer<String> warnings) {
    this.environment = environment;
    this.warnings = warnings;
  }

  /**
   * Returns the expanded value, or null if all of it is an unset variable in braces.
   *
   * @throws UserMistake if defaults are circular, or the data directory is in doubt
   */
  @Nullable
  String expand(OptionSpec option, SourcedValue value) {
    String subject = value.source() + ": " + option.longestName();
    if (value.text().contains("${") && value.text().length() > MAX_CHARS) {
      throw new UserMistake(
          subject + " has variables in more than " + MAX_CHARS + " characters.", "Shorten it.");
    }
    try {
      List<String> unset = new ArrayList<>();
      String unquoted = QUOTED.matcher(value.text().strip()).replaceFirst("$2");
      String text = interpolate(substitute(unquoted, unset));
      String problem = unset.isEmpty() ? "" : " uses " + unset.getFirst() + ", which is not set.";
      if (option.longestName().equals("--data-dir")) {
        requireNoOtherDirectory(subject, value, unset.isEmpty() ? text : null);
        if (!unset.isEmpty()) {
          throw new UserMistake(
              subject + problem, "Set the variable, or write $$ for a dollar sign.");
        }
      } else if (!unset.isEmpty()) {
        warnings.accept(subject + problem);
      }
      return option.type() == Path.class && text != null ? PathConverter.of(text).toString() : text;
    } catch (InitializationException circular) {
      throw new UserMistake(
          subject + " can't be expanded: " + circular.getMessage(),
          "Nest fewer variables in its defaults.");
    } catch (InvalidPathException invalid) {
      throw new UserMistake(subject + " is no path: " + invalid.getReason() + ".", "Correct it.");
    }
  }

  /**
   * A node's data may be in a directory that is named by the value with only <code>${...}</code>
   * expanded. The node must not start beside it, on an empty directory.
   */
  private static void requireNoOtherDirectory(
      String subject, SourcedValue value, @Nullable String expanded) {
    String literal = interpolate(value.text());
    if (literal != null && !literal.equals(expanded) && FileProblem.mayExist(Path.of(literal))) {
      throw new UserMistake(
          "%s does not expand to '%s', but that path exists, and may hold this node's data."
              .formatted(subject, Path.of(literal).toAbsolutePath()),
          "Give it with --data-dir on the command line, or move it and write its new path.");
    }
  }

  /** Replaces the references that picocli does not know, and collects all that are unset. */
  private String substitute(String text, List<String> unset) {
    return REFERENCE
        .matcher(text)
        .replaceAll(
            reference -> {
              String name = reference.group(1);
              String value =
                  name == null
                      ? interpolate(reference.group())
                      : environment.get(name.replaceAll("[()]", ""));
              if (value == null) {
                unset.add(reference.group());
              }
              return Matcher.quoteReplacement(
                  name == null || value == null ? reference.group() : escape(value));
            });
  }

  /**
   * Picocli's expansion of <code>${NAME:-default}</code>, which it offers only through its model.
   */
  private static @Nullable String interpolate(String text) {
    OptionSpec option = OptionSpec.builder("--value").defaultValue(text).build();
    CommandSpec.create().addOption(option);
    return option.defaultValue();
  }

  /** Protects a text from picocli's expansion. */
  static String escape(String text) {
    return text.replace("$", "$$");
  }
}
