package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ResultCodes;

/** How the results of a command's operations become its reply. */
enum ReplyForm implements RedisReply {
  /** OK if an operation ran. Else a condition did not hold: nil. */
  OK,
  /** The same with 1 and 0. */
  ONE_IF_RAN,
  /** The first result's value, or nil. */
  VALUE,
  /** An array of all values. */
  VALUES,
  /** How many keys were found. */
  COUNT,
  /** The first result's number. */
  NUMBER,
  /** The length of the first result's value, or 0. */
  LENGTH,
  /** The time to live in seconds; -1 if there is none, -2 without a key. */
  SECONDS,
  /** The same in milliseconds. */
  MILLIS,
  /** 1 if the first result is a time to live, else 0. */
  HAD_EXPIRY,
  /** {@code string} or {@code none}. */
  TYPE,
  TEXT_OK,
  TEXT_VALUE,
  TEXT_DELETED;

  private static final ReplyForm[] ALL = values();
  private static final long NO_KEY = -2;

  static ReplyForm of(int ordinal) {
    return ALL[ordinal];
  }

  /** Whether it is of the text protocol. */
  boolean isText() {
    return this == TEXT_OK || this == TEXT_VALUE || this == TEXT_DELETED;
  }

  /** Writes the reply, and takes all results of the command. */
  @Override
  public void write(AnswerReader results, RespWriter out) {
    switch (this) {
      case VALUES -> {
        out.array(results.left());
        while (results.next()) {
          writeValue(results, out);
        }
      }
      case COUNT -> {
        int found = 0;
        while (results.next()) {
          found += results.isFound() ? 1 : 0;
        }
        out.integer(found);
      }
      default -> {
        writeFirst(results.next(), results, out);
        while (results.next()) {
          // The other results say nothing new.
        }
      }
    }
  }

  private void writeFirst(boolean hasRun, AnswerReader result, RespWriter out) {
    boolean isFound = hasRun && result.isFound();
    boolean expires = isFound && result.number() != ResultCodes.NO_EXPIRY;
    long forever = isFound ? ResultCodes.NO_EXPIRY : NO_KEY;
    switch (this) {
      case OK -> {
        if (hasRun) {
          out.ok();
        } else {
          out.nil();
        }
      }
      case ONE_IF_RAN -> out.integer(hasRun ? 1 : 0);
      case VALUE -> writeValue(result, out);
      case NUMBER -> out.integer(result.number());
      case LENGTH -> out.integer(isFound ? result.valueLength() : 0);
      case SECONDS -> out.integer(expires ? (result.number() + 500) / 1000 : forever);
      case MILLIS -> out.integer(expires ? result.number() : forever);
      case HAD_EXPIRY -> out.integer(expires ? 1 : 0);
      case TYPE -> out.status(isFound ? "string" : "none");
      case TEXT_OK -> out.textLine("OK");
      case TEXT_DELETED -> out.textLine(isFound ? "DELETED" : "NOT_FOUND");
      case TEXT_VALUE -> writeTextValue(result, out);
      case VALUES, COUNT -> throw new IllegalStateException(name() + " reads all results");
    }
  }

  /** A bulk string, or nil. */
  static void writeValue(AnswerReader result, RespWriter out) {
    if (result.isFound()) {
      out.bulk(result.buffer(), result.valueOffset(), result.valueLength());
    } else {
      out.nil();
    }
  }

  private static void writeTextValue(AnswerReader result, RespWriter out) {
    if (!result.isFound()) {
      out.textLine("NOT_FOUND");
      return;
    }
    for (int i = 0; i < result.valueLength(); i++) {
      if (result.buffer().get(result.valueOffset() + i) == '\n') {
        out.textLine("ERROR the value has several lines; read it with redis-cli or curl");
        return;
      }
    }
    out.raw("VALUE ");
    out.raw(result.buffer(), result.valueOffset(), result.valueLength());
    out.raw('\n');
  }
}
