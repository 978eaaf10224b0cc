package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The replica side of a quorum scan: answers {@link KeyListFrames} requests with the local keys.
 */
final class KeyListResponder {

  private static final int MAX_GUESSED_BYTES = 4096;

  private static final int MAX_LIST_BYTES = 32 << 10;

  /** Takes the answers for this server's own scans. */
  interface AnswerSink {
    void answered(int server, KeyListFrames.Answer answer);
  }

  private record PendingRequest(int server, KeyListFrames.Request question, long atNanos) {}

  private final Knobs knobs;
  private final Config config;
  private final KernelClock clock;
  private final PlacementView copyMap;
  private final Registers registers;
  private final RowWriter out;
  private final ByteBuffer scratch;
  private final AnswerSink own;
  private final SortedKeyCache sorted;
  private final ValueRef item = new ValueRef();
  private final List<PendingRequest> waiting = new ArrayList<>();

  KeyListResponder(
      Config config,
      KernelClock clock,
      PlacementView copyMap,
      Registers registers,
      RowWriter out,
      ByteBuffer scratch,
      AnswerSink own) {
    knobs = config.knobs();
    this.config = config;
    this.clock = clock;
    this.copyMap = copyMap;
    this.registers = registers;
    this.out = out;
    this.scratch = scratch;
    this.own = own;
    sorted = new SortedKeyCache(config, clock, registers);
  }

  /** Queues a request for a flush to answer; false if the queue is full. */
  boolean ask(int server, KeyListFrames.Request question) {
    for (PendingRequest asked : waiting) {
      if (asked.server() == server && asked.question().id() == question.id()) {
        return true;
      }
    }
    return knobs.allows(Knob.QUORUM_LIST_QUEUE, waiting.size())
        && waiting.add(new PendingRequest(server, question, clock.nowNanos()));
  }

  /** Whether {@link #flush} has something to do at once. */
  boolean hasMore() {
    return sorted.isWalking();
  }

  void tick() {
    sorted.tick();
  }

  void flush() {
    sorted.step();
    for (int i = 0; i < waiting.size(); i++) {
      PendingRequest asked = waiting.get(i);
      if (clock.nowNanos() - asked.atNanos() >= config.timing().patienceNanos() || answer(asked)) {
        waiting.remove(i--);
      }
    }
  }

  /** Answers a request; false if it has to wait. */
  private boolean answer(PendingRequest asked) {
    KeyListFrames.Answer answer = list(asked.question());
    if (answer == null) {
      return false;
    }
    if (asked.server() == config.node()) {
      own.answered(asked.server(), answer);
      return true;
    }
    return out.send(asked.server(), PeerFrame.LIST_ANSWER, answer.encode())
        || !out.isConnected(asked.server());
  }

  /** Returns null until a window covers the request. */
  private KeyListFrames.@Nullable Answer list(KeyListFrames.Request question) {
    if (!registers.counts(question.keyspace())
        || registers.isDamaged(question.keyspace())
        || !copyMap.placed().containsKey(question.keyspace())
        || registers.note(question.keyspace()).epoch() != question.epoch()) {
      return new KeyListFrames.Answer(question.id(), false, KeyRange.NO_BOUND, List.of());
    }
    KeyWindow window = sorted.windowFor(question);
    return window == null ? null : list(question, window);
  }

  private KeyListFrames.Answer list(KeyListFrames.Request question, KeyWindow window) {
    KeyRange range = question.range();
    byte[] end = range.endsAfter(window.range().end()) ? window.range().end() : KeyRange.NO_BOUND;
    List<byte[]> keys = new ArrayList<>();
    int roomBytes = Math.min(MAX_LIST_BYTES, config.limits().appendBytes());
    int valueBytes = 0;
    for (byte[] key : from(window, range)) {
      if (!range.contains(key)) {
        break;
      }
      if (keys.size() == question.maxKeys()
          || roomBytes <= 0
          || valueBytes >= question.maxValueBytes()) {
        end = range.endBefore(key);
        break;
      }
      RegisterOp.putRead(scratch, question.keyspace(), key, false);
      Presence presence = registers.find(scratch, 0, false, item);
      if (presence != Presence.ABSENT) {
        keys.add(key);
        roomBytes -= KeyListFrames.bytes(key);
        valueBytes += presence == Presence.PRESENT ? item.fullLength() : guessedBytes();
      }
    }
    return new KeyListFrames.Answer(question.id(), true, end, keys);
  }

  /** The estimated size of a value on disk. The scan will read its key, even if that is absent. */
  private int guessedBytes() {

    int keyLength = RegisterOp.keyLength(scratch, 0);
    return Math.min(
        MAX_GUESSED_BYTES, registers.engine().maxValueBytes(scratch, RegisterOp.key(0), keyLength));
  }

  /** The keys of a window from the start of a range on. */
  private static Iterable<byte[]> from(KeyWindow window, KeyRange range) {
    if (!range.isBackwards()) {
      return window.keys().tailSet(range.lower(), true);
    }
    return range.upper().length == 0 ? window.keys() : window.keys().tailSet(range.upper(), false);
  }

  void audit() {
    sorted.audit();
  }
}
