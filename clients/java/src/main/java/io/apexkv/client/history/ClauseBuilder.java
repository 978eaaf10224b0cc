package io.apexkv.client.history;

import io.apexkv.kernel.wire.RevisionClause;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes a {@link RevisionClause}, one operation of an MVCC request. Unset fields are 0 or empty.
 */
final class ClauseBuilder {

  static final byte[] NONE = {};

  private final int kind;
  private int options;
  private long number;
  private int position;
  private long amount;
  private byte[] key = NONE;
  private byte[] end = NONE;
  private byte[] body = NONE;
  private List<ClauseBuilder> steps = List.of();

  ClauseBuilder(int kind) {
    this.kind = kind;
  }

  ClauseBuilder option(int option, boolean isSet) {
    options = isSet ? options | option : options & ~option;
    return this;
  }

  ClauseBuilder number(long value) {
    number = value;
    return this;
  }

  ClauseBuilder position(int value) {
    position = value;
    return this;
  }

  ClauseBuilder amount(long value) {
    amount = value;
    return this;
  }

  ClauseBuilder key(byte[] value) {
    key = value;
    return this;
  }

  ClauseBuilder keys(KeyInterval keys) {
    end = keys.end();
    return key(keys.key());
  }

  ClauseBuilder body(byte[] value) {
    body = value;
    return this;
  }

  ClauseBuilder body(List<ClauseBuilder> value) {
    steps = value;
    return this;
  }

  boolean comparesRange() {
    return kind >= RevisionClause.HAS_WRITES && kind <= RevisionClause.HAS_LEASE && end.length > 0;
  }

  /** Whether the clause is sent as a HISTORY_WRITE. */
  boolean isLogged() {
    return kind >= RevisionClause.CREATE;
  }

  /** Whether it may change anything. */
  boolean writes() {
    for (ClauseBuilder step : steps) {
      if (step.kind == RevisionClause.PUT || step.kind == RevisionClause.DELETE) {
        return true;
      }
    }
    return isLogged() && kind != RevisionClause.TRANSACT;
  }

  /** Whether it may add keys or leases. */
  boolean stores() {
    for (ClauseBuilder step : steps) {
      if (step.kind == RevisionClause.PUT) {
        return true;
      }
    }
    return kind == RevisionClause.GRANT || kind == RevisionClause.LOAD;
  }

  long bytes() {
    return RevisionClause.FIXED_BYTES + bodyBytes() + key.length + end.length;
  }

  private long bodyBytes() {
    long bytes = body.length;
    for (ClauseBuilder step : steps) {
      bytes += step.bytes();
    }
    return bytes;
  }

  void writeTo(ByteBuffer out) {
    out.put((byte) kind).put((byte) options).putLong(number).putInt(position).putLong(amount);
    out.putInt(key.length).put(key).putInt(end.length).put(end);
    out.putInt((int) bodyBytes()).put(body);
    steps.forEach(step -> step.writeTo(out));
  }
}
