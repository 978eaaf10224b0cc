package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.state.EntryMachine;
import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.state.TxnRecords;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;

/** Executes {@link PendingReads} against a group's current state, and sends the answers. */
final class ReadExecutor {

  private static final int SHORT_VALUE_BYTES = 64 << 10;
  private static final int ANSWER_HEAD_BYTES = 64;

  private final Limits limits;
  private final KernelClock clock;
  private final AtomicScans atomicScans;
  private final PendingReads reads;
  private final Admission admission;
  private final Answers answers;
  private final Histories histories;
  private final AsyncReads asyncReads;
  final RevisionReads revisionReads;
  final TransactionReads transactionReads;
  final DamagedReads damaged;
  final Knobs knobs;
  final Scans scans;
  private final Request answering = new Request();
  private final ValueRef value = new ValueRef();

  ReadExecutor(
      Config config,
      KernelClock clock,
      PendingReads reads,
      Admission admission,
      Answers answers,
      Histories histories) {
    limits = config.limits();
    knobs = config.knobs();
    this.clock = clock;
    this.reads = reads;
    this.admission = admission;
    this.answers = answers;
    this.histories = histories;
    damaged = new DamagedReads(config.timing(), clock, reads, admission, answers);
    transactionReads = new TransactionReads(config, clock, reads, admission, answers, damaged);
    scans = new Scans(answers, reads, config);
    atomicScans = new AtomicScans(answers, config);
    asyncReads = new AsyncReads(reads, admission, answers, scans, damaged);
    revisionReads = new RevisionReads(limits, clock, reads, admission, answers, damaged, knobs);
  }

  /** {@link Engine#READY} if a read can be answered or begun; else a ticket. */
  long prefetch(int slot, Engine engine) {
    boolean isScan = reads.request(slot).command == ClientCommand.SCAN;
    return engine.admitRead(reads.key(slot), 0, reads.keyLength(slot), isScan);
  }

  private boolean mayWait(int slot, Engine engine) {
    return engine.mayWait(reads.hash(slot), reads.key(slot), 0, reads.keyLength(slot));
  }

  /**
   * The space that a GET's answer needs on its way; -1 if that cannot be promised. A long value
   * gets a promise only if the GET is streamed, because the others can wait for their answer.
   *
   * @param writtenBytes the size of the largest write that may replace the value first
   */
  int promisable(
      Request to, Engine engine, ByteBuffer key, int offset, int length, int writtenBytes) {
    int valueBytes =
        switch (engine.peek(engine.hash(key, offset, length), key, offset, length, value)) {
          case ABSENT -> 0;
          case PRESENT -> value.fullLength();
          case UNKNOWN -> engine.maxValueBytes(key, offset, length);
        };
    if (valueBytes > SHORT_VALUE_BYTES && !to.isStreamed) {
      return -1;
    }
    int bytes = to.forwarded() ? Math.max(valueBytes, writtenBytes) + ANSWER_HEAD_BYTES : 0;
    return bytes == 0 || answers.mayPromise(to, bytes) ? bytes : -1;
  }

  /** About how long the answer would be. A page or a transaction counts as the longest value. */
  int expectedBytes(int slot, EntryMachine state) {
    int command = reads.request(slot).command;
    if (command == ClientCommand.SCAN || TransactionReads.handles(command)) {
      return limits.maxValueBytes();
    }
    boolean hasValue =
        command != ClientCommand.READ_INDEX && !mayWait(slot, state.engine()) && find(slot, state);
    return ClientFrame.HEADER_BYTES + (hasValue ? value.length() : 0);
  }

  /** Answers a read whose key is resident, and frees its slot; returns the answer's bytes. */
  int answer(int slot, Applier applier) {
    if (reads.request(slot).isGet() && !mayWait(slot, applier.machine().engine())) {
      return rejectIfLocked(slot, applier.machine())
          ? ClientFrame.HEADER_BYTES
          : getFromMemory(slot, applier.machine());
    }
    damaged.begin(slot, applier);
    return execute(slot, applier);
  }

  /** Starts or repeats a read that {@link DamagedReads} tracks; returns as {@link #answer} does. */
  int execute(int slot, Applier applier) {
    EntryMachine state = applier.machine();
    int command = reads.request(slot).command;
    if (rejectIfLocked(slot, state)) {
      return ClientFrame.HEADER_BYTES;
    }
    if (reads.request(slot).isMvcc()) {
      revisionReads.add(slot, applier);
      return ClientFrame.HEADER_BYTES;
    }
    if (command == ClientCommand.SCAN) {
      return scan(slot, applier);
    }
    if (TransactionReads.handles(command)) {
      return transactionReads.begin(slot, applier);
    }
    if (command == ClientCommand.TXN_STEP) {
      return transactionReads.beginStep(slot, applier, histories.readSets);
    }
    if (command == ClientCommand.COUNT_KEYS) {
      return countKeys(slot, state);
    }
    if (command != ClientCommand.READ_INDEX) {
      return asyncReads.get(slot, state.engine(), state.sessions().logTimeMillis());
    }
    reads.request(slot).copyTo(answering);
    admission.finish(answering);
    answers.index(answering, answering.isQuestion() ? applier.applied() : applier.version());
    reads.remove(slot);
    return ClientFrame.HEADER_BYTES;
  }

  private int scan(int slot, Applier applier) {
    Group raft = applier.raft();
    long group = raft.view().group();
    ScanProgress progress = scans.progress(slot);
    histories.scanned(group, progress != null && scans.range(slot).wantsValues());
    long nowMillis = applier.machine().sessions().logTimeMillis();
    if (progress != null && raft.isLeader()) {
      nowMillis = Math.max(nowMillis, raft.time().stamp(clock.nowNanos(), clock.wallMillis()));
      if (progress.isLong()) {
        histories.wantedHere(group);
      }
    }
    if (progress == null || progress.step() == ScanProgress.Step.PAGE) {
      return asyncReads.scan(slot, applier.machine(), applier.version(), progress, nowMillis);
    }
    reads.request(slot).copyTo(answering);
    admission.finish(answering);
    ScanRange range = scans.range(slot);
    reads.remove(slot);
    return atomicScans.answerChanges(
        answering, range, progress, histories.of(group), applier.machine(), nowMillis);
  }

  /** Whether a read needs a key whose transaction may have committed in other partitions. */
  boolean meetsIntent(int slot, EntryMachine state) {
    TxnRecords records = state.txnRecords();
    if (records == null || !records.hasIntents()) {
      return false;
    }
    Request request = reads.request(slot);
    ByteBuffer key = reads.key(slot);
    int length = reads.keyLength(slot);
    return request.isGet()
        ? !request.allowsStale && records.intentOn(KeySet.ofKey(key, 0, length)) != null
        : records.intentOn(KeySet.of(request.command, key, 0, length)) != null;
  }

  /** Reads wait for intents before they are admitted, so this is rare. */
  private boolean rejectIfLocked(int slot, EntryMachine state) {
    if (!meetsIntent(slot, state)) {
      return false;
    }
    admission.finish(reads.request(slot));
    answers.error(reads.request(slot), ErrorCause.TXN_CONFLICT.message());
    reads.remove(slot);
    return true;
  }

  private int getFromMemory(int slot, EntryMachine state) {
    reads.request(slot).copyTo(answering);
    admission.finish(answering);
    admission.metrics().got(answering);
    if (find(slot, state)) {
      answers.value(answering, value);
      reads.remove(slot);
      return ClientFrame.HEADER_BYTES + value.length();
    }
    answers.empty(answering, ClientAnswer.NOT_FOUND);
    reads.remove(slot);
    return ClientFrame.HEADER_BYTES;
  }

  private int countKeys(int slot, EntryMachine state) {
    long keys = transactionReads.countKeys(state);
    if (keys == TransactionReads.DAMAGED) {
      damaged.failed(slot);
      return 0;
    }
    Request request = reads.request(slot);
    admission.finish(request);
    if (keys == TransactionReads.COUNTING) {
      answers.empty(request, ClientAnswer.NOT_FOUND);
    } else {
      answers.index(request, keys);
    }
    reads.remove(slot);
    return ClientFrame.HEADER_BYTES;
  }

  private boolean find(int slot, EntryMachine state) {
    long hash = reads.hash(slot);
    return state.engine().get(hash, reads.key(slot), 0, reads.keyLength(slot), value)
        && value.expiresAtMillis() > state.sessions().logTimeMillis();
  }
}
