package io.apexkv.kernel.service;

import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;

/** Answers {@link PendingReads} from the present state of a group. */
final class ReadAnswers {

  private final long group;
  private final ServiceContext context;
  private final Engine engine;
  private final SessionTable sessions;
  private final Applier applier;
  private final Request answering = new Request();
  private final ValueRef value = new ValueRef();

  ReadAnswers(
      long group, ServiceContext context, Engine engine, SessionTable sessions, Applier applier) {
    this.group = group;
    this.context = context;
    this.engine = engine;
    this.sessions = sessions;
    this.applier = applier;
  }

  /** Whether a read's key is resident. If not, the engine fetches it. */
  boolean isReady(int slot) {
    PendingReads reads = context.reads;
    return engine.prefetch(reads.key(slot), 0, reads.keyLength(slot)) == Engine.READY;
  }

  /** About how long the answer would be. A page counts as the longest value. */
  int expectedBytes(int slot) {
    int command = context.reads.request(slot).command;
    if (command == ClientCommand.SCAN) {
      return context.config.limits().maxValueBytes();
    }
    boolean hasValue = command != ClientCommand.READ_INDEX && find(slot);
    return ClientFrame.HEADER_BYTES + (hasValue ? value.length() : 0);
  }

  /** Answers a read whose key is resident, and frees its slot; returns the answer's bytes. */
  int answer(int slot) {
    context.reads.request(slot).copyTo(answering);
    context.admission.finish(answering);
    if (answering.command == ClientCommand.READ_INDEX) {
      boolean wantsIndex = ReplicaReads.isQuestion(answering);
      context.answers.index(answering, wantsIndex ? applier.applied() : applier.version());
      context.reads.remove(slot);
      return ClientFrame.HEADER_BYTES;
    }
    if (answering.command == ClientCommand.SCAN) {
      context.onScan.accept(group);
      long logTimeMillis = sessions.logTimeMillis();
      return context.scans.answer(answering, slot, engine, applier.version(), logTimeMillis);
    }
    context.metrics.got(context.nowNanos - answering.startedNanos);
    if (find(slot)) {
      context.answers.value(answering, value);
      context.reads.remove(slot);
      return ClientFrame.HEADER_BYTES + value.length();
    }
    context.answers.empty(answering, ClientAnswer.NOT_FOUND);
    context.reads.remove(slot);
    return ClientFrame.HEADER_BYTES;
  }

  private boolean find(int slot) {
    long hash = context.reads.hash(slot);
    return engine.get(hash, context.reads.key(slot), 0, context.reads.keyLength(slot), value)
        && value.expiresAtMillis() > sessions.logTimeMillis();
  }
}
