package io.apexkv.server.disk;

import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import java.nio.ByteBuffer;

/**
 * What real hosts have in common, whatever their network is: a kernel's disk effects go to a {@link
 * AsyncDisk}.
 */
public abstract class DiskHost implements Host {

  private final AsyncDisk disk;

  /** A host with this disk. */
  protected DiskHost(AsyncDisk disk) {
    this.disk = disk;
  }

  /** The disk that effects go to. */
  protected final AsyncDisk disk() {
    return disk;
  }

  /** Only a kernel that gossips sends datagrams. Its host must override this. */
  @Override
  public void datagram(int peer, ByteBuffer payload, int offset, int length) {
    throw new UnsupportedOperationException("this host has no datagram port");
  }

  @Override
  public void diskCreate(long ticket, FileId file, long sizeBytes, FileContent content) {
    disk.create(ticket, file, sizeBytes, content);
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
    disk.write(ticket, file, fileOffset, buffer, offset, length, durable);
  }

  @Override
  public void diskRead(
      long ticket, FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {
    disk.read(ticket, file, fileOffset, buffer, offset, length);
  }

  @Override
  public void diskSync(long ticket, FileId file) {
    disk.sync(ticket, file);
  }

  @Override
  public void diskDelete(long ticket, FileId file) {
    disk.delete(ticket, file);
  }

  @Override
  public void diskCheckpoint(long ticket) {
    disk.checkpoint(ticket);
  }

  @Override
  public void diskList(long ticket, ByteBuffer buffer, int offset, int length) {
    disk.list(ticket, buffer, offset, length);
  }
}
