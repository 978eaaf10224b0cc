package io.apexkv.console.text;

import io.apexkv.console.shell.Printable;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Escapes the control characters in all text that commands print, whichever way it came in. JSON
 * stays JSON with the same meaning.
 *
 * <p>Line ends, tabs and our own colours pass, unless they are part of an argument. Code that
 * prints other text of users escapes these with {@link Printable}.
 */
public final class ControlCharacterFilter implements UnaryOperator<String> {

  /** Colours, and what {@link io.apexkv.console.text.StatusLine} needs. */
  private static final Pattern ALLOWED_ESCAPES =
      Pattern.compile("\\e\\[[0-9;]*m|\r\\e\\[K|\\e\\[\\?7[lh]");

  private final boolean isStyled;

  /** The arguments with control characters, longest first, because one may contain another. */
  private final List<String> arguments;

  /**
   * @param isStyled whether commands may send colours or moving lines to this stream
   */
  public ControlCharacterFilter(boolean isStyled, String... arguments) {
    this.isStyled = isStyled;
    this.arguments =
        Arrays.stream(arguments)
            .map(one -> one.replaceFirst("^--[\\w-]+=", ""))
            .filter(one -> one.chars().anyMatch(Printable::isControl))
            .filter(
                one -> !ALLOWED_ESCAPES.matcher(one).replaceAll("").isBlank()) // we print these too
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  private String withoutRawArguments(String text) {
    String shown = text;
    for (String argument : arguments) {
      shown = shown.replace(argument, Printable.of(argument));
    }
    return shown;
  }

  @Override
  public String apply(String raw) {
    String text = withoutRawArguments(raw);
    StringBuilder shown = new StringBuilder();
    int from = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\n' || c == '\t' || !Printable.isControl(c)) {
        continue;
      }
      Matcher allowed = ALLOWED_ESCAPES.matcher(text).region(i, text.length());
      if (isStyled && allowed.lookingAt()) {
        i = allowed.end() - 1;
      } else {
        shown.append(text, from, i).append(Printable.escape(c));
        from = i + 1;
      }
    }
    return from == 0 ? text : shown.append(text, from, text.length()).toString();
  }
}
