package io.apexkv.kernel.txn;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.wire.ClientAnswer;
import java.nio.ByteBuffer;

/** Sends the results of LONG_READs in pieces, and keeps the rest until a client asks for it. */
final class LongResults {
  private record Rest(ByteBuffer results, long deadlineNanos) {}

  private final KernelClock clock;
  private final Admission admission;
  private final Answers answers;
  private final int pieceBytes;
  private final long timeoutNanos;

  /** By connection, in the order of their deadlines. */
  private final LongMap<Rest> rests = new LongMap<>();

  private long bytes;

  LongResults(Config config, KernelClock clock, Admission admission, Answers answers) {
    this.clock = clock;
    this.admission = admission;
    this.answers = answers;
    pieceBytes = config.limits().maxValueBytes();
    timeoutNanos = config.timing().patienceNanos();
  }

  void sendFirst(Request request, ByteBuffer results) {
    if (results.remaining() > pieceBytes && rests.containsKey(request.origin)) {
      answers.error(request, "BUSY: an earlier LONG_READ of this connection has pieces left");
    } else {
      send(request, results);
    }
  }

  void sendNext(Request request) {
    Rest rest = remove(request.origin);
    if (rest == null) {
      answers.error(request, "BUSY: no results wait for this connection; read again");
    } else {
      send(request, rest.results);
    }
  }

  private void send(Request request, ByteBuffer results) {
    int start = results.position();
    int length = Math.min(results.remaining(), pieceBytes);
    results.position(start + length);
    answers.encoded(
        request,
        ClientAnswer.RESULTS_PIECE,
        Integer.BYTES + length,
        (buffer, at) -> {
          buffer.putInt(at, results.remaining());
          Bytes.copy(results, start, buffer, at + Integer.BYTES, length);
        });
    if (results.hasRemaining()) {
      rests.put(request.origin, new Rest(results, clock.nowNanos() + timeoutNanos));
      bytes += results.capacity();
    }
  }

  private @Nullable Rest remove(long connection) {
    Rest rest = rests.remove(connection);
    bytes -= rest == null ? 0 : rest.results.capacity();
    return rest;
  }

  /** Drops the results that nobody fetches. */
  void flush() {
    for (int i = rests.first(); i >= 0; i = rests.next(i)) {
      if (clock.nowNanos() >= rests.valueAt(i).deadlineNanos || admission.hasLeft(rests.keyAt(i))) {
        remove(rests.keyAt(i));
      }
    }
  }

  long nextDeadlineNanos() {
    return rests.isEmpty() ? Long.MAX_VALUE : rests.valueAt(rests.first()).deadlineNanos;
  }

  long bytes() {
    return bytes;
  }

  void audit() {
    long otherBytes = bytes;
    for (int i = rests.first(); i >= 0; i = rests.next(i)) {
      Check.that(
          rests.valueAt(i).deadlineNanos >= nextDeadlineNanos(), "the first rest ends first");
      otherBytes -= rests.valueAt(i).results.capacity();
    }
    Check.that(otherBytes == 0, "the heap of unfetched results adds up", otherBytes);
  }
}
