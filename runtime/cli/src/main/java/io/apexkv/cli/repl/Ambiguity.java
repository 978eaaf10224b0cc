package io.apexkv.cli.repl;

import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Unquoted input that probably does not mean what the user intended. Such a command is refused. Any
 * bytes can be a key or a value, so quotes resolve the ambiguity.
 */
enum Ambiguity {
  /** A trailing comment. Does not match {@code PUT colour #fff} or {@code PUT note see #12}. */
  COMMENT(
      Pattern.compile("[ \t]#(?!\\d)|^#([ \t]|$)").asPredicate(),
      "'#' begins a comment only at the start of a line, so here it would be part of the command."
          + " Move the comment to its own line, or put the value in quotes."),
  CURLY_QUOTE(
      Pattern.compile("^[\u2018\u201A\u201C\u201E]").asPredicate(),
      "a curly quote would be part of its word. To quote, write \" or '. If it is data, put it in"
          + " such quotes."),
  /** A no-break or zero-width space, except inside a value that has plain spaces too. */
  ODD_SPACE(
      Pattern.compile("^[^ \t]*[\u00A0\u200B\uFEFF][^ \t]*$|^[\u00A0\u200B]|[\u00A0\u200B]$")
          .asPredicate(),
      "a no-break or zero-width space would be part of its word. Write a plain space, or put the"
          + " word in quotes."),

  TTL_OPTION("For a key that expires, use PUTEX key time value (with history: GRANT and PUTIN)."),
  LEASE_OPTION("To attach a key to a lease, use PUTIN lease key value."),
  CONDITION_OPTION(
      "For a conditional write, use CAS key --absent value, or CAS key expected value."),
  OPTION("Options of 'apex cli' go before the command; HELP lists the commands.");

  private final Predicate<String> detector;
  private final String message;

  /** An ambiguity that {@link StoredOptions} detects, since it depends on several words. */
  Ambiguity(String advice) {
    this(
        _ -> false,
        "a word that looks like an option would be stored as part of the key or value. "
            + advice
            + " If it is data, put the whole value in quotes, or give it with -x.");
  }

  Ambiguity(Predicate<String> detector, String message) {
    this.detector = detector;
    this.message = message;
  }

  /** Whether a word, or a multi-word value, has this ambiguity. */
  boolean isIn(String unquoted) {
    return detector.test(unquoted);
  }

  String message() {
    return message;
  }
}
