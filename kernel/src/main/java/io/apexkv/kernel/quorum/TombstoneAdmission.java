package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.Stamp;
import java.nio.ByteBuffer;

/**
 * Keeps the tombstones of absent keys off a full disk. They free no space, and larger servers may
 * send more of them than the disk holds. {@link Forgetting} does not need them.
 */
final class TombstoneAdmission {

  /** Clients may still add a log segment's size of such tombstones, divided by this. */
  private static final int ALLOWANCE_DIVISOR = 64;

  private final LocalLog log;
  private final Registers registers;
  private final long allowanceBytes;

  /** {@link Registers#absentKeyTombstoneBytes} when the disk last had free space. */
  private long baselineBytes;

  TombstoneAdmission(Limits limits, LocalLog log, Registers registers) {
    this.log = log;
    this.registers = registers;
    allowanceBytes = limits.walSegmentBytes() / ALLOWANCE_DIVISOR;
  }

  void flush() {
    if (baselineBytes != registers.absentKeyTombstoneBytes() && !log.isDiskFull()) {
      baselineBytes = registers.absentKeyTombstoneBytes();
    }
  }

  /** Whether a pull should omit an operation on an absent key. */
  boolean isDispensable(ByteBuffer buffer, int op) {
    RegisterOp.Kind kind = RegisterOp.kind(buffer, op);
    return Stamp.isTombstone(RegisterOp.origin(buffer, op))
        && (kind == RegisterOp.Kind.WRITE || kind == RegisterOp.Kind.REPAIR)
        && log.isDiskFull();
  }

  /** Whether a coordinator's operation must be refused if its key is absent. */
  boolean needsKey(ByteBuffer buffer, int op) {
    return registers.absentKeyTombstoneBytes() - baselineBytes > allowanceBytes
        && isDispensable(buffer, op);
  }
}
