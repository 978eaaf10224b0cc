package io.apexkv.http;

import io.apexkv.client.ApexException;
import io.apexkv.client.HistoryGoneException;
import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import java.io.IOException;
import tools.jackson.databind.JsonNode;

/** Ends a request with an error. */
final class HttpRefusal extends Exception {

  private final int status;
  private final String word;

  /**
   * @param status 500 and 504 mean that the request may have been applied; all others that it was
   *     not
   * @param message what was wrong, what was expected, and what to do
   */
  HttpRefusal(int status, String word, String message) {
    super(message, null, false, false);
    this.status = status;
    this.word = word;
  }

  int status() {
    return status;
  }

  /** The error for a request to the cluster that did not succeed. */
  static HttpRefusal of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.NotFound absent -> new HttpRefusal(404, "NOT_FOUND", "The key does not exist.");
      case Outcome.Failed(String message) when ErrorCause.DATA_LOST.matches(message) ->
          new HttpRefusal(503, "DATA_LOST", ErrorWord.sentence(message) + ". Nothing was changed.");
      case Outcome.Failed(String message) ->
          told(503, message, "Nothing was changed. Try again later.");
      case Outcome.Unknown(String message) ->
          told(
              504,
              message,
              "The write may be applied, now or later. It is safe to repeat only with If-Match, and"
                  + " a 412 may then mean that this write was applied.");
      default -> throw new IllegalStateException("not an error: " + outcome);
    };
  }

  /** The error for a read or a watch that did not succeed. */
  static HttpRefusal of(ApexException failed) {
    String message = String.valueOf(failed.getMessage());
    if (failed instanceof HistoryGoneException) {
      return told(410, message, "Leave out after and Last-Event-ID.");
    }
    return ErrorWord.MALFORMED.matches(message)
        ? told(400, message, "Send an id of the same key or prefix.")
        : of(new Outcome.Failed(message));
  }

  static HttpRefusal malformed(String message) {
    return new HttpRefusal(400, "MALFORMED", message);
  }

  /** For a key, or the first bytes of one. */
  static HttpRefusal tooLong(String what, int bytes) {
    return tooLong(what, bytes, Limits.MAX_KEY_BYTES);
  }

  static HttpRefusal tooLong(String what, int bytes, int mostBytes) {
    return new HttpRefusal(
        414,
        "TOO_LARGE",
        "%s has %s bytes, expected at most %s. Use a shorter one."
            .formatted(what, bytes, mostBytes));
  }

  static HttpRefusal onlyInDefaultKeyspace(String what) {
    return new HttpRefusal(
        400,
        "UNSUPPORTED",
        "A quorum keyspace has only lists, and plain GET, PUT and DELETE of one key. For "
            + what
            + ", use the default keyspace.");
  }

  /** Not 404, which clients take for an absent key. */
  static HttpRefusal noSuchKeyspace() {
    return new HttpRefusal(
        400,
        "NO_SUCH_KEYSPACE",
        "This node has no quorum keyspace of that name. GET "
            + KeyspacesEndpoint.PATH
            + " lists all keyspaces. A history keyspace needs 'apex cli --keyspace' or the etcd"
            + " endpoint.");
  }

  static HttpRefusal conditionFailed() {
    return new HttpRefusal(
        412, "CAS_FAILED", "The key does not meet the condition. GET it to see its current ETag.");
  }

  /** The client's messages are "WORD: sentence". */
  static HttpRefusal told(int status, String message, String advice) {
    String[] parts = message.split(": ", 2);
    return new HttpRefusal(status, parts[0], parts[parts.length - 1] + ". " + advice);
  }

  /** Whether the same request may succeed later. */
  boolean isTemporary() {
    return status == 503;
  }

  void answer(HttpCall call) throws IOException {
    call.setHeader("X-Content-Type-Options", "nosniff"); // also if the BrowserGuard was not reached
    if (isTemporary()) {
      call.setHeader("Retry-After", "1");
    }
    call.send(status, json());
  }

  JsonNode json() {
    return HttpCall.JSON
        .createObjectNode()
        .put("error", word)
        .put("outcome", status == 500 || status == 504 ? "unknown" : "not-applied")
        .put("message", getMessage());
  }
}
