package io.apexkv.cli.config;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileName;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Does for values from the environment and the config file what a shell does for arguments: removes
 * quotes, and expands variables and {@code ~}.
 *
 * <p>Earlier releases expanded only <code>${NAME}</code>, and wrote "null" for an unset variable.
 * Nodes may have data under such <em>legacy paths</em>, so a legacy path that exists wins.
 */
final class ValueExpander {
  /** An escaped dollar sign, a reference in braces, or $NAME and Kubernetes' $(NAME). */
  private static final Pattern REFERENCE =
      Pattern.compile("\\$(?:\\$|\\{(?:[^{}]|\\{[^{}]*})*}|([A-Za-z_]\\w*|\\(\\w+\\)))");

  /** Docker's --env-file passes quotes on. */
  private static final Pattern QUOTED = Pattern.compile("^([\"'])(.+)\\1$");

  private final Map<String, String> environment;
  private final Consumer<String> warnings;

  ValueExpander(Map<String, String> environment, Consumer<String> warnings) {
    this.environment = environment;
    this.warnings = warnings;
  }

  /**
   * Returns the expanded value, or null if all of it is an unset variable in braces.
   *
   * @throws UserMistake if a new data directory would be named after an unset variable
   */
  @Nullable
  String expand(OptionSpec option, SourcedValue value) {
    List<String> unset = new ArrayList<>();
    String unquoted = QUOTED.matcher(value.text().strip()).replaceFirst("$2");
    String expanded = interpolate(substitute(unquoted, unset));
    String legacy = interpolate(value.text());
    String subject = value.source() + ": " + option.longestName();
    boolean isPath = option.type() == Path.class;
    if (isPath && legacy != null && FileName.mayExist(FileName.of(legacy))) {
      if (!legacy.equals(expanded) || legacy.startsWith("~/") || !unset.isEmpty()) {
        warnings.accept(
            "%s is '%s', because that path exists. Write that path instead of '%s'."
                .formatted(subject, FileName.of(legacy).toAbsolutePath(), value.text()));
      }
      return legacy;
    }
    if (!unset.isEmpty()) {
      String problem = subject + " uses " + unset.getFirst() + ", which is not set.";
      if (option.longestName().equals("--data-dir")) {
        throw new UserMistake(problem, "Set the variable, or write $$ for a dollar sign.");
      }
      warnings.accept(problem);
    }
    return isPath && expanded != null ? FileName.text(FileName.expanded(expanded)) : expanded;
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
