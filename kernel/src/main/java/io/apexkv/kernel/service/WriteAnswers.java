package io.apexkv.kernel.service;

import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/** Turns the outcomes of a group's entries into answers. */
final class WriteAnswers {

  private final ServiceContext context;
  private final SessionTable sessions;
  private final NewSessions newSessions;
  private final Applier applier;

  WriteAnswers(
      ServiceContext context, SessionTable sessions, NewSessions newSessions, Applier applier) {
    this.context = context;
    this.sessions = sessions;
    this.newSessions = newSessions;
    this.applier = applier;
  }

  /** The id that the OPEN_SESSION at an index gives. */
  static long sessionOpened(long index, ByteBuffer buffer, int payload) {
    int payloadBytes = EntryCodec.payloadBytes(buffer, payload - EntryCodec.HEADER_BYTES);
    return LogEntry.sessionOpened(index, buffer, payload, payloadBytes);
  }

  /** Answers the request whose entry has just been applied. */
  void answer(
      Request request, StateMachine.Outcome outcome, long index, ByteBuffer buffer, int payload) {
    Answers answers = context.answers;
    if (outcome == StateMachine.Outcome.OPENED
        || outcome == StateMachine.Outcome.TOO_MANY_SESSIONS) {
      newSessions.applied();
    }
    switch (outcome) {
      case OK, NOT_FOUND, CAS_FAILED -> answers.empty(request, StateMachine.answer(outcome));
      case RESULTS ->
          answers.results(request, context.draft.results(), 0, context.draft.resultsLength());
      case KEPT_RESULTS ->
          answers.results(
              request,
              sessions.results(
                  LogEntry.session(buffer, payload), LogEntry.number(buffer, payload)));
      case LONG_ENDED -> applier.answerLong(request);
      case OUTGROWN ->
          answers.error(request, "BUSY: values grew while the transaction waited; send it again");
      case OPENED ->
          answers.session(
              request,
              sessionOpened(index, buffer, payload),
              LogEntry.window(buffer, payload),
              LogEntry.timeToLiveMillis(buffer, payload));
      case TOO_MANY_SESSIONS -> answers.error(request, newSessions.tooMany());
      case SESSION_EXPIRED ->
          answers.error(
              request,
              "SESSION_EXPIRED: the group knows no such session; what was in flight is unknown");
      case ALREADY_ANSWERED ->
          answers.error(request, "ALREADY_ANSWERED: the number is below the lowest unanswered one");
      case BEYOND_WINDOW ->
          answers.error(request, "BUSY: the number is beyond the session's window");
      case NONE, JUMPED ->
          throw new IllegalStateException("nobody waits for " + outcome + " at " + index);
    }
  }
}
