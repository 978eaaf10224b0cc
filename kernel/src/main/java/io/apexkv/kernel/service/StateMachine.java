package io.apexkv.kernel.service;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.session.KeptResults;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.PutStatus;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.Operation;
import java.nio.ByteBuffer;

/**
 * What a group's log builds: keys, values and sessions. Everything here follows from the entries
 * and from nothing else (no clock, no settings of this node), so that replicas are equal at equal
 * index.
 */
public final class StateMachine {

  /** What an applied entry answers to whoever waits for it. */
  public enum Outcome {
    /** Nothing to say: a NOOP or a configuration. */
    NONE,
    /** Versions have jumped. Nobody waits for that. */
    JUMPED,
    OK,
    NOT_FOUND,
    CAS_FAILED,
    /** A transaction ran; the {@link Draft} has its results. */
    RESULTS,
    /** A transaction had run before; its session has the results. */
    KEPT_RESULTS,
    /** A {@link LongTransaction} has ended, and knows its answer. */
    LONG_ENDED,
    /** A transaction did not run, because it would exceed the bounds of its entry. */
    OUTGROWN,
    /** A session was opened; its id is the entry's index. */
    OPENED,
    /** None was opened: the group has all that it may have, and none is idle. */
    TOO_MANY_SESSIONS,
    SESSION_EXPIRED,
    ALREADY_ANSWERED,
    BEYOND_WINDOW
  }

  private final Engine engine;
  private final SessionTable sessions;
  private final DueKeys dueKeys;
  private final FreshTime freshTime;
  private final Versions versions = new Versions();
  private final Operation operation = new Operation();
  private final ValueRef current = new ValueRef();
  private boolean duplicate;
  private int workBytes;

  // What the entry needs that was asked about last; its key and value are in the operation.
  private int askedKind;
  private long askedSession;
  private long askedNumber;
  private long askedLowest;
  private int askedSessionsAtMost;

  /** The engine's hash of the key of the command at hand. */
  private long keyHash;

  public StateMachine(Engine engine, SessionTable sessions) {
    this.engine = engine;
    this.sessions = sessions;
    dueKeys = new DueKeys(engine);
    freshTime = new FreshTime(engine);
  }

  /** Whether an entry must wait until a snapshot has room for the keys that it lets expire. */
  boolean waitsForSnapshot(int kind, int flags, long logTimeMillis, Applier.Results snapshot) {
    if (kind == EntryCodec.JUMP) {
      return engine.isSweeping(); // it may change any key
    }
    if (flags == EntryCodec.ENDS_OUTAGE) {
      return !freshTime.giveToSnapshot(snapshot);
    }
    return kind == EntryCodec.NOOP && !dueKeys.giveToSnapshot(logTimeMillis, snapshot);
  }

  FreshTime freshTime() {
    return freshTime;
  }

  Versions versions() {
    return versions;
  }

  /** What the last entry did besides its own bytes, unless it was a transaction. */
  int workBytes() {
    return workBytes;
  }

  /** Whether the last command applied had been applied before, so that its old answer was given. */
  boolean duplicate() {
    return duplicate;
  }

  /**
   * Whether there is memory for all that an entry may need when it is applied. It is asked before
   * anything of the entry takes effect: a replica without room waits before it and stays equal to
   * the others at this index.
   */
  public boolean hasRoom(int kind, ByteBuffer payload, int offset, int length) {
    askedKind = kind;
    if (kind == EntryCodec.COMMAND) {
      askedSession = LogEntry.session(payload, offset);
      askedNumber = LogEntry.number(payload, offset);
      askedLowest = LogEntry.lowestUnanswered(payload, offset);
      parse(payload, offset, length);
    } else if (kind == EntryCodec.OPEN_SESSION) {
      askedSessionsAtMost = LogEntry.sessionsAtMost(payload, offset);
    }
    return hasRoom();
  }

  /** The same for the entry that was asked about last, which may have left memory since. */
  boolean hasRoom() {
    return switch (askedKind) {
      case EntryCodec.COMMAND ->
          sessions.makeRoom(askedSession, askedNumber, askedLowest) && hasRoomForValue();
      case EntryCodec.OPEN_SESSION -> sessions.hasRoomToOpen(askedSessionsAtMost);
      default -> true;
    };
  }

  private boolean hasRoomForValue() {
    return operation.code() == ClientCommand.DEL
        || engine.hasRoom(operation.keyLength(), operation.valueLength());
  }

  /**
   * Makes the key of an entry resident.
   *
   * @return {@link Engine#READY}, or a ticket to wait for before {@link #apply}
   */
  public long prefetch(int kind, ByteBuffer payload, int offset, int length) {
    if (kind != EntryCodec.COMMAND) {
      return Engine.READY;
    }
    parse(payload, offset, length);
    return engine.prefetch(payload, operation.keyOffset(), operation.keyLength());
  }

  /** Applies the empty entry or the jump that ends an outage. It leaves due keys to the next. */
  Outcome endOutage(long index, int kind, long logTimeMillis, ByteBuffer payload, int offset) {
    duplicate = false;
    long beforeMillis = sessions.logTimeMillis();
    sessions.expire(logTimeMillis);
    if (kind == EntryCodec.JUMP) {
      jump(index, payload, offset);
    }
    workBytes = freshTime.give(index, versions.at(index), beforeMillis, logTimeMillis);
    return kind == EntryCodec.JUMP ? Outcome.JUMPED : Outcome.NONE;
  }

  /** Applies a committed entry that {@link #hasRoom} and whose key is resident. */
  public Outcome apply(
      long index, int kind, long logTimeMillis, ByteBuffer payload, int offset, int length) {
    duplicate = false;
    sessions.expire(logTimeMillis);
    workBytes = kind == EntryCodec.NOOP ? dueKeys.removeSome(logTimeMillis) : 0;
    return switch (kind) {
      case EntryCodec.NOOP, EntryCodec.CONFIGURATION -> Outcome.NONE;
      case EntryCodec.COMMAND -> applyCommand(versions.at(index), payload, offset, length);
      case EntryCodec.JUMP -> {
        jump(index, payload, offset);
        yield Outcome.JUMPED;
      }
      case EntryCodec.OPEN_SESSION ->
          sessions.open(
                  LogEntry.sessionOpened(index, payload, offset, length),
                  LogEntry.window(payload, offset),
                  LogEntry.timeToLiveMillis(payload, offset),
                  LogEntry.sessionsAtMost(payload, offset))
              ? Outcome.OPENED
              : Outcome.TOO_MANY_SESSIONS;
      case EntryCodec.CLOSE_SESSION ->
          sessions.close(LogEntry.session(payload, offset)) ? Outcome.OK : Outcome.SESSION_EXPIRED;
      default -> throw new IllegalStateException("entry " + index + " has unknown kind " + kind);
    };
  }

  private void jump(long index, ByteBuffer payload, int offset) {
    long sureVersion = payload.getLong(offset + Long.BYTES);
    boolean hasDoubtful = sureVersion < versions.at(index - 1);
    versions.jump(index, payload.getLong(offset));
    if (hasDoubtful) {
      new DoubtfulNumbers(engine, sureVersion, versions.at(index)).takeBack();
      sessions.clear(); // they keep answers with such numbers
    }
  }

  private Outcome applyCommand(long version, ByteBuffer payload, int offset, int length) {
    parse(payload, offset, length);
    long session = LogEntry.session(payload, offset);
    if (session == 0) {
      return execute(version, payload);
    }
    long number = LogEntry.number(payload, offset);
    int admission = sessions.admit(session, number, LogEntry.lowestUnanswered(payload, offset));
    if (admission != SessionTable.NEW) {
      return notApplied(admission);
    }
    Outcome outcome = execute(version, payload);
    sessions.remember(session, number, answer(outcome), result(version, outcome));
    return outcome;
  }

  /** Applies a committed transaction that has taken its room. */
  Outcome apply(Transactions transaction, long logTimeMillis, ByteBuffer payload, int offset) {
    duplicate = false;
    sessions.expire(logTimeMillis);
    long session = LogEntry.session(payload, offset);
    long lowest = LogEntry.lowestUnanswered(payload, offset);
    int admission =
        session == 0
            ? SessionTable.NEW
            : sessions.admit(session, LogEntry.number(payload, offset), lowest);
    if (admission == SessionTable.NEW) {
      return transaction.commit();
    }
    transaction.giveRoomBack();
    return notApplied(admission);
  }

  private Outcome notApplied(int admission) {
    return switch (admission) {
      case SessionTable.EXPIRED -> Outcome.SESSION_EXPIRED;
      case SessionTable.FORGOTTEN -> Outcome.ALREADY_ANSWERED;
      case SessionTable.BEYOND_WINDOW -> Outcome.BEYOND_WINDOW;
      default -> {
        duplicate = true;
        yield KeptResults.areIn(admission) ? Outcome.KEPT_RESULTS : outcome(admission);
      }
    };
  }

  /** What the answer to a command may say besides: the version that its key got, 0 if none. */
  private long result(long version, Outcome outcome) {
    return outcome == Outcome.OK && operation.code() != ClientCommand.DEL ? version : 0;
  }

  private Outcome execute(long version, ByteBuffer payload) {
    keyHash = engine.hash(payload, operation.keyOffset(), operation.keyLength());
    dueKeys.remove(
        sessions.logTimeMillis(), keyHash, payload, operation.keyOffset(), operation.keyLength());
    return switch (operation.code()) {
      case ClientCommand.PUT -> put(version, payload);
      case ClientCommand.DEL ->
          engine.delete(keyHash, payload, operation.keyOffset(), operation.keyLength())
              ? Outcome.OK
              : Outcome.NOT_FOUND;
      case ClientCommand.CAS -> holdsExpected(payload) ? put(version, payload) : Outcome.CAS_FAILED;
      default -> throw new IllegalStateException("no operation has code " + operation.code());
    };
  }

  private Outcome put(long version, ByteBuffer payload) {
    PutStatus status =
        engine.put(
            keyHash,
            payload,
            operation.keyOffset(),
            operation.keyLength(),
            payload,
            operation.valueOffset(),
            operation.valueLength(),
            version);
    Check.that(status == PutStatus.OK, "an entry is applied only if there is room for it");
    return Outcome.OK;
  }

  private boolean holdsExpected(ByteBuffer payload) {
    boolean present =
        engine.get(keyHash, payload, operation.keyOffset(), operation.keyLength(), current);
    if (present != operation.expectedPresent()) {
      return false;
    }
    if (operation.expectedVersion() != 0) {
      return current.changed() == operation.expectedVersion();
    }
    return !present
        || (current.length() == operation.expectedLength()
            && Bytes.equal(
                current.buffer(),
                current.offset(),
                payload,
                operation.expectedOffset(),
                current.length()));
  }

  /** Entries were validated before they were appended, and checksummed since. */
  private void parse(ByteBuffer payload, int offset, int length) {
    String refusal =
        operation.parse(
            LogEntry.operation(payload, offset),
            payload,
            offset + LogEntry.OPERATION_PARTS,
            length - LogEntry.OPERATION_PARTS,
            Integer.MAX_VALUE);
    Check.that(refusal == null, "a command in the log is well formed");
  }

  /** What a session table keeps of an outcome: the answer's code on the wire. */
  static int answer(Outcome outcome) {
    return switch (outcome) {
      case OK -> ClientAnswer.OK;
      case NOT_FOUND -> ClientAnswer.NOT_FOUND;
      case CAS_FAILED -> ClientAnswer.CAS_FAILED;
      default -> throw new IllegalStateException(outcome + " is not an answer that is kept");
    };
  }

  private static Outcome outcome(int answer) {
    return switch (answer) {
      case ClientAnswer.OK -> Outcome.OK;
      case ClientAnswer.NOT_FOUND -> Outcome.NOT_FOUND;
      case ClientAnswer.CAS_FAILED -> Outcome.CAS_FAILED;
      default -> throw new IllegalStateException("no answer that is kept has code " + answer);
    };
  }
}
