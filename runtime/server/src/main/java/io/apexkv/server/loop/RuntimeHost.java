package io.apexkv.server.loop;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.server.disk.AsyncDisk;
import io.apexkv.server.disk.DiskHost;
import io.apexkv.server.meter.DiskTimes;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.meter.StageTimes;
import io.apexkv.server.net.ServerTransport;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** Carries out the kernel's effects on a real machine: sockets, files, logs. */
public final class RuntimeHost extends DiskHost {

  /** Hears what the kernel reports about itself. */
  @FunctionalInterface
  public interface Traces {
    /** As {@link Host#trace}. */
    void trace(Trace event, long group, long first, long second);
  }

  private final ServerTransport transport;
  private final Traces traces;
  private final NodeMeters meters;
  private Ending.@Nullable Halted halted;
  private boolean drained;
  private Supplier<ClusterMap> map = () -> ClusterMap.UNKNOWN;

  /** The host of one kernel. */
  public RuntimeHost(ServerTransport transport, AsyncDisk disk, Traces traces, NodeMeters meters) {
    super(disk);
    this.transport = transport;
    this.traces = traces;
    this.meters = meters;
  }

  /** Lets the transport follow the addresses in the kernel's map. */
  public void follow(Supplier<ClusterMap> kernelsMap) {
    map = kernelsMap;
  }

  StageTimes stages() {
    return meters.stages();
  }

  /** What the kernel halted with, or null. */
  Ending.@Nullable Halted halted() {
    return halted;
  }

  /** True once nothing is pending after the order to drain. */
  boolean isDrained() {
    return drained;
  }

  @Override
  public void send(int peer, ByteBuffer frames, int offset, int length) {
    disk().begin(); // it writes the log while the frames go to the socket
    meters.sent(peer, frames, offset, length);
    transport.send(peer, frames, offset, length);
  }

  @Override
  public void datagram(int peer, ByteBuffer payload, int offset, int length) {
    transport.datagram(peer, payload, offset, length);
  }

  @Override
  public void reply(long connection, ByteBuffer frame, int offset, int length) {
    meters.answered(connection, frame, offset, length);
    transport.reply(connection, frame, offset, length);
  }

  @Override
  public void pauseReading(long connection) {
    transport.pauseReading(connection);
  }

  @Override
  public void resumeReading(long connection) {
    transport.resumeReading(connection);
  }

  @Override
  public void closeConnection(long connection) {
    transport.closeConnection(connection);
  }

  @Override
  public void diskWrite(
      long ticket,
      FileId file,
      long fileOffset,
      ByteBuffer buffer,
      int offset,
      int length,
      boolean durable) {
    meters.writeBegan(ticket, file, fileOffset);
    super.diskWrite(ticket, file, fileOffset, buffer, offset, length, durable);
  }

  @Override
  public void diskRead(
      long ticket, FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {
    meters.diskBegan(ticket, file, DiskTimes.Access.READ);
    super.diskRead(ticket, file, fileOffset, buffer, offset, length);
  }

  @Override
  public void diskSync(long ticket, FileId file) {
    meters.diskBegan(ticket, file, DiskTimes.Access.SYNC);
    super.diskSync(ticket, file);
  }

  @Override
  public void trace(Trace event, long group, long first, long second) {
    if (event == Trace.DRAINED) {
      drained = true;
    }
    if (event == Trace.SERVER_GONE) {
      transport.serverGone((int) first);
    }
    if (event == Trace.MAP_CHANGED) {
      transport.mapChanged(map.get());
    }
    meters.traced(event, group);
    traces.trace(event, group, first, second);
  }

  @Override
  public void halt(HaltReason reason, String message) {
    halted = new Ending.Halted(reason, message);
  }
}
