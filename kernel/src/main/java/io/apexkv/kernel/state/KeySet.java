package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.LeaseStep;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The keys or the key range that a request reads or writes, for conflict checks. It copies the
 * keys, so callers build one only while a group has locked keys.
 *
 * @param revoked the {@linkplain #leaseBit bits} of the leases whose keys it may delete
 * @param onlyRenews whether it renews the lease of its one key, and does nothing else
 */
public record KeySet(
    List<ByteBuffer> keys, @Nullable KeySpan span, long revoked, boolean onlyRenews) {

  public static final KeySet NONE = new KeySet(List.of(), null);
  private static final KeySet ALL = new KeySet(List.of(), KeySpan.ALL);

  public KeySet(List<ByteBuffer> keys, @Nullable KeySpan span) {
    this(keys, span, 0, false);
  }

  /** Stands for a lease in a set of 63 bits. Leases that share a bit only cause a needless wait. */
  static long leaseBit(long lease) {
    return 1L << Long.remainderUnsigned(Mix.mix64(lease), Long.SIZE - 1);
  }

  static KeySet ofRevoked(long lease) {
    return new KeySet(List.of(), null, leaseBit(lease), false);
  }

  public static KeySet ofKey(ByteBuffer buffer, int offset, int length) {
    return new KeySet(List.of(KeySpan.copyOf(buffer, offset, length)), null);
  }

  /** The lowest of its keys, of which it must have one. */
  public ByteBuffer lowestKey() {
    return Collections.min(keys, KeySpan::compare);
  }

  /** The keys of a valid request frame. */
  public static KeySet ofFrame(ByteBuffer frame, int offset, int length) {
    int header = ClientFrame.HEADER_BYTES;
    return of(ClientFrame.command(frame, offset), frame, offset + header, length - header);
  }

  /** The keys of a command's valid payload. */
  public static KeySet of(int command, ByteBuffer buffer, int offset, int length) {
    return switch (command) {
      case ClientCommand.GET,
          ClientCommand.GET_ITEM,
          ClientCommand.PUT,
          ClientCommand.DEL,
          ClientCommand.CAS ->
          ofKey(buffer, offset + Integer.BYTES, buffer.getInt(offset));
      case ClientCommand.TXN, ClientCommand.READ_TXN -> ofClauses(buffer, offset, length);
      case ClientCommand.COMMAND, ClientCommand.TXN_STEP -> {
        int head = offset + Long.BYTES;
        int proposal = command == ClientCommand.TXN_STEP ? TxnStep.proposalBytes(buffer, head) : 0;
        yield ofCommand(buffer, head, length - Long.BYTES - LogEntry.OPERATION_PARTS - proposal);
      }
      case ClientCommand.SCAN -> ofScan(buffer, offset, length);
      case ClientCommand.LONG_TXN, ClientCommand.COUNT_KEYS -> ALL;
      default -> NONE;
    };
  }

  /** The keys of a COMMAND entry's payload. */
  static KeySet ofEntry(ByteBuffer buffer, int payload, int length) {
    return ofCommand(
        buffer,
        payload,
        LogEntry.hasClauses(buffer, payload)
            ? TransactionEntry.clausesBytes(buffer, payload + length)
            : length - LogEntry.OPERATION_PARTS);
  }

  private static KeySet ofCommand(ByteBuffer buffer, int head, int partsBytes) {
    int code =
        LogEntry.hasClauses(buffer, head) ? ClientCommand.TXN : LogEntry.operation(buffer, head);
    if (code != ClientCommand.TXN_STEP) {
      KeySet keys = of(code, buffer, head + LogEntry.OPERATION_PARTS, partsBytes);
      // A PREPARE locks its key, so it passes no intent.
      return keys.onlyRenews && LogEntry.isTxnStep(buffer, head)
          ? new KeySet(keys.keys, null)
          : keys;
    }
    return TxnStep.step(buffer, head) == LeaseStep.END ? ofRevoked(TxnStep.id(buffer, head)) : NONE;
  }

  private static KeySet ofClauses(ByteBuffer buffer, int offset, int length) {
    List<ByteBuffer> keys = new ArrayList<>();
    int last = offset;
    for (int at = offset; at < offset + length; at = Clauses.after(buffer, at)) {
      keys.add(KeySpan.copyOf(buffer, at + Integer.BYTES, buffer.getInt(at)));
      last = at;
    }
    boolean isGuarded =
        keys.size() == 2
            && Clauses.kindAt(buffer, offset) == ClauseKind.LEASE
            && KeySpan.compare(keys.getFirst(), keys.getLast()) == 0;
    long lease = isGuarded ? Clauses.numberAt(buffer, offset) : 0;
    return switch (Clauses.kindAt(buffer, last)) {
      case REVOKE -> new KeySet(keys, null, lease == 0 ? Long.MAX_VALUE : leaseBit(lease), false);
      case RENEW -> new KeySet(keys, null, 0, isGuarded || keys.size() == 1);
      default -> new KeySet(keys, null);
    };
  }

  private static KeySet ofScan(ByteBuffer buffer, int offset, int length) {
    ScanRange range = new ScanRange();
    Check.that(range.parse(buffer, offset, length) == null, "a routed SCAN is well formed");
    if (range.isAtomic() && !Placement.hasTag(range.prefix(), 0, range.prefix().capacity())) {
      return NONE; // its cut waits for intents
    }
    ByteBuffer lower = KeySpan.copyOf(range.lower(), 0, range.lowerLength());
    ByteBuffer upper = KeySpan.copyOf(range.upper(), 0, range.upperLength());
    return new KeySet(List.of(), new KeySpan(lower, upper, false));
  }
}
