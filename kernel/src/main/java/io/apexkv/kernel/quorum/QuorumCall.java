package io.apexkv.kernel.quorum;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.quorum.storage.CopyAnswer;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.quorum.storage.StoredKey;
import java.nio.ByteBuffer;

/**
 * One operation on its way to a quorum: a client's read or write, or the delivery of a hint.
 * Mutable and reused, so that the request path allocates nothing.
 */
final class QuorumCall {
  final Canvass copies = new Canvass();
  final Canvass standIns = new Canvass();

  /** Null once the call has ended. */
  @Nullable CallListener listener;

  int cookie;

  /** What answers echo. It changes when earlier answers count no more; 0 before the call runs. */
  long id;

  /** READ, WRITE or DELIVERY. A read becomes a REPAIR if too few copies have its result. */
  RegisterOp.Kind kind = RegisterOp.Kind.READ;

  int keyspace;
  int partition;

  /** What its sets of servers refer to; null before the call runs. */
  @Nullable PreferenceLists lists;

  /** The operation among the {@link KeptFrames}, and the bytes of its head. */
  int frame;

  int headBytes;

  /** The stamp that is written, or the highest that was read. */
  long time;

  int origin;

  /** Of a read: the copies that have this stamp. */
  long holders;

  /** Of a read: a copy lacks the key, and has had every write up to this time. */
  long absentUpTo;

  /** Of a read: whether its result may be a hint. */
  boolean sawHint;

  /** Of a read: whether it asks only for stamps, like Cassandra's digest read. */
  boolean isStampOnly;

  /** Whether any server was asked. */
  boolean isSent;

  /** Its sendings that were not refused. While there is none, a write is stored nowhere. */
  int unrefused;

  /** The copies that have {@linkplain CopyAnswer#isRejection rejected} the write. */
  long rejecting;

  /** The last refusal, and its server; 0 if there was none. */
  CopyAnswer refusal = CopyAnswer.NOT_READY;

  int refuser;

  /** When it came, and when its turn came. */
  long beganNanos;

  long runsSinceNanos;

  /** When it asks those again that have refused, and those that have not answered. */
  long retryAtNanos;

  long askedNanos;

  /** See {@link KeyLanes}; null if it has no order with other calls. */
  KeyLanes.@Nullable Lane lane;

  /** Whether the coordinator will look at it, and whether it waits for room to be sent. */
  boolean isDue;

  boolean isSending;

  boolean isRead() {
    return kind == RegisterOp.Kind.READ || kind == RegisterOp.Kind.REPAIR;
  }

  /** Whether it has ended, and no queue refers to it. */
  boolean isIdle() {
    return listener == null && id == 0 && lane == null && !isDue && !isSending;
  }

  /** Whether R or W copies have the call's stamp. For an absent key, their answers suffice. */
  boolean hasQuorum() {
    long confirming = kind == RegisterOp.Kind.READ && time > absentUpTo ? holders : copies.answered;
    return lists != null
        && lists.isMet(partition, confirming, 0, needed(lists.keyspace.settings()));
  }

  /** One more server gets the operation, or one gets it again. */
  void sent() {
    isSent = true;
    unrefused++;
  }

  /** R or W. */
  int needed(KeyspaceSettings settings) {
    return isRead() ? settings.read() : settings.write();
  }

  /** Begins anew, with other sets of servers. A write keeps its stamp. */
  void restart(PreferenceLists newLists) {
    lists = newLists;
    copies.clear();
    standIns.clear();
    rejecting = 0;
    if (isRead()) {
      kind = RegisterOp.Kind.READ;
      time = 0;
      origin = Stamp.ABSENT;
      holders = 0;
      absentUpTo = 0;
      sawHint = false;
    }
  }

  /** The read writes its result back, so that no later read finds an older one. */
  void beginRepair() {
    Check.that(kind == RegisterOp.Kind.READ && !isStampOnly, "read repair has read the value");
    kind = RegisterOp.Kind.REPAIR;
    copies.clear();
    standIns.clear();
    copies.asked = holders;
    copies.answered = holders;
  }

  /** Bytes of the operation that {@link #putOp} writes. */
  int opBytes(KeptFrames kept) {
    return kind == RegisterOp.Kind.READ ? headBytes : kept.length(frame);
  }

  /** Writes the operation that a copy or a stand-in gets. */
  void putOp(KeptFrames kept, ByteBuffer buffer, int op, int epoch, boolean isForStandIn) {
    copy(kept, buffer, op, opBytes(kept));
    if (isStampOnly) {
      RegisterOp.putStamp(buffer, op, RegisterOp.STAMP_ONLY, Stamp.ABSENT);
    }
    RegisterOp.Kind ofStandIn = isRead() ? RegisterOp.Kind.READ_HINT : RegisterOp.Kind.HINT;
    RegisterOp.putKind(buffer, op, isForStandIn ? ofStandIn : kind, epoch);
    StoredKey.putArea(buffer, RegisterOp.key(op), isForStandIn ? StoredKey.HINT : StoredKey.COPY);
  }

  /** Writes so many bytes of the operation, at least its head, with the call's present stamp. */
  void copy(KeptFrames kept, ByteBuffer buffer, int op, int bytes) {
    kept.copy(frame, buffer, op, bytes);
    RegisterOp.putLengths(buffer, op, headBytes - RegisterOp.STAMP_BYTES, bytes - headBytes);
    RegisterOp.putStamp(buffer, op, time, origin);
  }
}
