package io.apexkv.sim.client;

import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;

/**
 * How a call ended.
 *
 * @param word what a client was told
 * @param value the number of the value that a GET found, {@link SimRequest#ABSENT} otherwise
 * @param detail the words of an error, or where a redirect leads; empty otherwise
 */
public record Reply(Word word, long value, String detail) {

  /** What a client was told. */
  public enum Word {
    /** A PUT or DEL was applied, or a CAS has swapped. */
    OK,
    /** A GET found a value. */
    VALUE,
    /** A GET or DEL found nothing. */
    ABSENT,
    /** A CAS found another value than expected. */
    NOT_SWAPPED,
    /** Ask elsewhere. */
    REDIRECT,
    /** Certainly not applied, now and ever. */
    FAILED,
    /** Nobody can say. */
    UNKNOWN
  }

  static Reply of(Word word) {
    return new Reply(word, SimRequest.ABSENT, "");
  }

  static Reply of(Word word, String detail) {
    return new Reply(word, SimRequest.ABSENT, detail);
  }

  /** What the core of the Java client has told of a {@link SimRequest}. */
  public static Reply of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Value found -> new Reply(Word.VALUE, Values.number(found.bytes()), "");
      case Outcome.NotFound _ -> of(Word.ABSENT);
      case Outcome.Done _ -> of(Word.OK);
      case Outcome.CasFailed _ -> of(Word.NOT_SWAPPED);
      case Outcome.Failed failed -> of(Word.FAILED, failed.message());
      case Outcome.Unknown unknown -> of(Word.UNKNOWN, unknown.message());
      default -> throw new Violation("client-protocol", "nobody asked for " + outcome);
    };
  }

  /** What a node has answered to a plain command. */
  public static Reply of(ByteBuffer answer, SimRequest request, World world) {
    return switch (ClientFrame.command(answer, 0)) {
      case ClientAnswer.VALUE -> new Reply(Word.VALUE, Values.number(RawFrames.string(answer)), "");
      case ClientAnswer.NOT_FOUND -> of(Word.ABSENT);
      case ClientAnswer.OK -> of(Word.OK);
      case ClientAnswer.CAS_FAILED -> of(Word.NOT_SWAPPED);
      case ClientAnswer.REDIRECT ->
          of(Word.REDIRECT, "to node " + world.nodeAt(RawFrames.text(answer)));
      case ClientAnswer.ERROR -> {
        String message = RawFrames.text(answer);
        yield of(RawFrames.errorWord(message).failed() ? Word.FAILED : Word.UNKNOWN, message);
      }
      default ->
          throw new Violation(
              "client-protocol", "answer " + ClientFrame.command(answer, 0) + " to " + request);
    };
  }

  /** Whether the request was done, whatever it found. */
  public boolean served() {
    return switch (word) {
      case OK, VALUE, ABSENT, NOT_SWAPPED -> true;
      case REDIRECT, FAILED, UNKNOWN -> false;
    };
  }

  /** Writes it down. */
  public void enter(Journal journal, int operation, SimRequest request) {
    switch (word) {
      case OK -> {
        switch (request.kind()) {
          case PUT -> journal.written(operation);
          case DEL -> journal.deleted(operation, true);
          case CAS -> journal.swapped(operation, true);
          case GET -> throw new Violation("client-protocol", "a GET is never just done");
        }
      }
      case VALUE -> journal.read(operation, value);
      case ABSENT -> {
        if (request.kind() == SimRequest.Kind.GET) {
          journal.read(operation, SimRequest.ABSENT);
        } else {
          journal.deleted(operation, false);
        }
      }
      case NOT_SWAPPED -> journal.swapped(operation, false);
      case REDIRECT, FAILED -> journal.failed(operation);
      case UNKNOWN -> journal.unknown(operation);
    }
  }
}
