package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;

/** Ends a command with an error reply. It has no stack trace: clients can cause many. */
final class RedisError extends RuntimeException {

  /** The code for keys that must be in one group, and are not. */
  static final String CROSSSLOT = "CROSSSLOT ";

  private static final String FAILED = "ERR ";
  private static final String UNKNOWN = "UNKNOWN ";
  private static final String NOPERM = "NOPERM ";

  /** The end of some of the kernel's errors. A Redis client has no session. */
  private static final String SESSION_ADVICE = "; under a session, send it again";

  private final String line;

  /**
   * @param line a code in capitals, a space and a sentence, such as {@code ERR syntax error}
   */
  RedisError(String line) {
    super(line, null, false, false);
    this.line = line;
  }

  /** The command has changed nothing. */
  static RedisError failed(String sentence) {
    return new RedisError(FAILED + sentence);
  }

  /** The command may have changed keys, or may still do so. */
  static RedisError unknown(String sentence) {
    return new RedisError(UNKNOWN + sentence);
  }

  static RedisError syntax() {
    return failed("syntax error");
  }

  static RedisError wrongNumberOfArguments(String command) {
    return failed("wrong number of arguments for '" + command + "' command");
  }

  /**
   * For the kernel's message {@code WORD: sentence}. No code is one of Redis' codes for "try
   * again": some clients then repeat a whole pipeline, with its commands that have succeeded.
   */
  static RedisError ofKernel(String message) {
    if (ErrorCause.NOT_ALLOWED.matches(message)) {
      return new RedisError(NOPERM + ErrorCause.NOT_ALLOWED.detail(message));
    }
    ErrorWord word = ErrorWord.of(message);
    if (word == ErrorWord.UNKNOWN) {
      return unknown(ErrorWord.sentence(message).replace(SESSION_ADVICE, ""));
    }
    return word != null && word.failed() ? failed(message) : unknown(message);
  }

  /** Whether it has changed nothing, for the reason that this word of the kernel stands for. */
  boolean is(ErrorWord word) {
    return line.startsWith(FAILED) && word.matches(sentence());
  }

  boolean is(ErrorCause cause) {
    return line.startsWith(FAILED) && cause.matches(sentence());
  }

  /** Whether it has changed nothing, because memory, log or disk is full. */
  boolean isOutOfSpace() {
    return is(ErrorWord.LOG_FULL)
        || is(ErrorCause.LEADER_MEMORY_FULL)
        || is(ErrorCause.MAJORITY_MEMORY_FULL)
        || is(ErrorCause.SESSION_MEMORY_FULL);
  }

  /** This error for a request that can't have changed anything that clients see. */
  RedisError withoutEffect() {
    return line.startsWith(UNKNOWN) ? failed("NO_LEADER: " + sentence()) : this;
  }

  /** Whether the command may have changed keys. */
  boolean isUnknown() {
    return line.startsWith(UNKNOWN);
  }

  /** Whether a right or a login is missing. */
  boolean isOfRights() {
    return line.startsWith(NOPERM) || line.startsWith("NOAUTH ");
  }

  /** As RESP has it, without the minus sign. */
  String line() {
    return line;
  }

  /** The line without its code. */
  String sentence() {
    return line.substring(line.indexOf(' ') + 1);
  }

  /** As the text protocol has it. */
  String textLine() {
    return line.startsWith(UNKNOWN) ? line : "ERROR " + sentence();
  }
}
