package io.apexkv.server.meter;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/** Passes all inputs on to a kernel, and counts some of them. */
public final class MeteredInputs implements Inputs {

  private final Inputs kernel;
  private final NodeMeters meters;
  private final LongSupplier usedBytes;

  /**
   * @param usedBytes tells how much of its memory the kernel uses
   */
  public MeteredInputs(Inputs kernel, NodeMeters meters, LongSupplier usedBytes) {
    this.kernel = kernel;
    this.meters = meters;
    this.usedBytes = usedBytes;
  }

  @Override
  public void booted(long nowNanos, long wallMillis) {
    kernel.booted(nowNanos, wallMillis);
  }

  @Override
  public void time(long nowNanos, long wallMillis) {
    kernel.time(nowNanos, wallMillis);
  }

  @Override
  public void missed(long nowNanos, long missedNanos) {
    kernel.missed(nowNanos, missedNanos);
  }

  @Override
  public void peerUp(long nowNanos, int peer, long bootId) {
    kernel.peerUp(nowNanos, peer, bootId);
  }

  @Override
  public void greeted(long nowNanos, HandshakeClaim peer) {
    kernel.greeted(nowNanos, peer);
  }

  @Override
  public @Nullable HandshakeClaim claim() {
    return kernel.claim();
  }

  @Override
  public void peerDown(long nowNanos, int peer) {
    meters.peerDown(peer);
    kernel.peerDown(nowNanos, peer);
  }

  @Override
  public void sendSpace(long nowNanos, int peer, int bytes) {
    kernel.sendSpace(nowNanos, peer, bytes);
  }

  @Override
  public void receiving(long nowNanos, int peer, int bytes, long nanos) {
    kernel.receiving(nowNanos, peer, bytes, nanos);
  }

  @Override
  public void message(long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    meters.received(nowNanos, peer, buffer, offset, length);
    kernel.message(nowNanos, peer, buffer, offset, length);
  }

  @Override
  public void datagram(long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    kernel.datagram(nowNanos, peer, buffer, offset, length);
  }

  @Override
  public void connectionOpened(long nowNanos, long connection) {
    meters.addClients(1);
    kernel.connectionOpened(nowNanos, connection);
  }

  @Override
  public void identified(long nowNanos, long connection, Principal who) {
    kernel.identified(nowNanos, connection, who);
  }

  @Override
  public void connectionClosed(long nowNanos, long connection) {
    meters.addClients(-1);
    kernel.connectionClosed(nowNanos, connection);
  }

  @Override
  public void request(long nowNanos, long connection, ByteBuffer buffer, int offset, int length) {
    meters.requests().asked(nowNanos, connection, buffer, offset, length);
    kernel.request(nowNanos, connection, buffer, offset, length);
  }

  @Override
  public void diskDone(
      long nowNanos, long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length) {
    meters.diskEnded(ticket);
    kernel.diskDone(nowNanos, ticket, status, buffer, length);
  }

  @Override
  public void diskRoom(long nowNanos, long freeBytes) {
    kernel.diskRoom(nowNanos, freeBytes);
  }

  @Override
  public void admin(long nowNanos, AdminOrder order) {
    kernel.admin(nowNanos, order);
  }

  @Override
  public void flush(long nowNanos) {
    kernel.flush(nowNanos);
    meters.flushed(nowNanos, usedBytes.getAsLong());
  }

  @Override
  public long nextDeadlineNanos() {
    return kernel.nextDeadlineNanos();
  }

  @Override
  public boolean takesRequest(long connection, int unreadBytes) {
    return kernel.takesRequest(connection, unreadBytes);
  }

  @Override
  public long bootId() {
    return kernel.bootId();
  }
}
