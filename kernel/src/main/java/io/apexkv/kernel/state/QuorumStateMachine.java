package io.apexkv.kernel.state;

import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Ahead;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.WriteBackpressure;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/** The state machine of the local group: this server's copies and hints of quorum keyspaces. */
public final class QuorumStateMachine implements EntryMachine {

  private final QuorumNode node;
  private final SessionTable sessions;
  private final Versions versions = new Versions();
  private int workBytes;
  private long ticket = Engine.READY;

  public QuorumStateMachine(QuorumNode node, Slabs slabs) {
    this.node = node;
    sessions = new SessionTable(slabs, (session, evicted) -> {});
  }

  @Override
  public Engine engine() {
    return node.engine();
  }

  @Override
  public SessionTable sessions() {
    return sessions;
  }

  @Override
  public Versions versions() {
    return versions;
  }

  @Override
  public void addKey(Ahead ahead, ByteBuffer buffer, int entry) {
    if (isOperation(buffer, entry)) {
      int op = entry + EntryCodec.HEADER_BYTES;
      ahead.add(
          buffer, RegisterOp.key(op), RegisterOp.keyLength(buffer, op), engine().needsOldValues());
    }
  }

  @Override
  public Outcome prepare(
      long index, ByteBuffer buffer, int entry, int budgetBytes, WriteBackpressure snapshot) {
    int op = entry + EntryCodec.HEADER_BYTES;
    workBytes = 0;
    ticket = Engine.READY;
    if (isOperation(buffer, entry)) {
      ticket = node.prefetch(buffer, op);
    }
    workBytes = ticket == Engine.READY ? EntryCodec.bytes(buffer, entry) : 0;
    return ticket == Engine.READY ? Outcome.READY : Outcome.WAITS;
  }

  @Override
  public long ticket() {
    return ticket;
  }

  @Override
  public Outcome apply(long index, ByteBuffer buffer, int entry) {
    if (isOperation(buffer, entry)) {
      node.apply(index, buffer, entry + EntryCodec.HEADER_BYTES);
    }
    sessions.expire(EntryCodec.logTimeMillis(buffer, entry));
    return Outcome.NONE;
  }

  @Override
  public int workBytes() {
    return workBytes;
  }

  private static boolean isOperation(ByteBuffer buffer, int entry) {
    return EntryCodec.kind(buffer, entry) == EntryCodec.REGISTER_OP;
  }
}
