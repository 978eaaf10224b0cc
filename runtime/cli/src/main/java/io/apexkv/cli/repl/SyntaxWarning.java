package io.apexkv.cli.repl;

import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A warning that unquoted input probably does not mean what the user intended. The line still runs
 * unchanged, because any bytes can be a key or a value.
 */
enum SyntaxWarning {
  /** A trailing comment. Does not match {@code PUT colour #fff}. */
  COMMENT(
      Pattern.compile("[ \t]#|^#([ \t]|$)").asPredicate(),
      "'#' begins a comment only at the start of a line, so here it is part of the command. Move"
          + " the comment to its own line, or put the value in quotes."),
  CURLY_QUOTE(
      Pattern.compile("^[\u2018\u201A\u201C\u201E]").asPredicate(),
      "a curly quote is part of its word. To quote, write \" or '."),
  /** A no-break or zero-width space, except inside a value that has plain spaces too. */
  ODD_SPACE(
      Pattern.compile("^[^ \t]*[\u00A0\u200B\uFEFF][^ \t]*$|^[\u00A0\u200B]|[\u00A0\u200B]$")
          .asPredicate(),
      "a no-break or zero-width space is part of its word. Write a plain space, or put the word in"
          + " quotes."),

  TTL_OPTION("For a key that expires, use PUTEX key time value (with history: GRANT and PUTIN)."),
  LEASE_OPTION("To attach a key to a lease, use PUTIN lease key value."),
  CONDITION_OPTION(
      "For a conditional write, use CAS key --absent value, or CAS key expected value."),
  OPTION("Options of 'apex cli' go before the command; HELP lists the commands.");

  private final Predicate<String> detector;
  private final String message;

  /** A warning that {@link StoredOptions} detects, since it depends on several words. */
  SyntaxWarning(String advice) {
    this(
        _ -> false,
        "a word that looks like an option is taken as part of the key or value. "
            + advice
            + " If it is data, put the whole value in quotes.");
  }

  SyntaxWarning(Predicate<String> detector, String message) {
    this.detector = detector;
    this.message = message;
  }

  /** Whether a word, or a multi-word value, triggers this warning. */
  boolean isIn(String unquoted) {
    return detector.test(unquoted);
  }

  String message() {
    return message;
  }
}
