package io.apexkv.server.offline;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.SilentHost;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.disk.FileNames;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * A host on the files of a stopped node, without a network. What is written goes nowhere, although
 * it seems to succeed.
 */
final class ReadOnlyHost extends SilentHost {

  /** Hears that an operation ended. */
  interface Completions {
    void done(long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length);
  }

  private record Done(long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length) {}

  private final StoppedFiles files;
  private final ArrayDeque<Done> done = new ArrayDeque<>();
  private @Nullable String halted;

  ReadOnlyHost(StoppedFiles files) {
    this.files = files;
  }

  /** Tells what ended since the last call; false if that is nothing. */
  boolean complete(Completions completions) {
    int count = done.size();
    for (int i = 0; i < count; i++) {
      Done one = done.removeFirst();
      completions.done(one.ticket, one.status, one.buffer, one.length);
    }
    return count > 0;
  }

  /** Why the kernel has stopped, or null if it has not. */
  @Nullable
  String halted() {
    return halted;
  }

  @Override
  public void halt(HaltReason reason, String message) {
    if (halted == null) {
      halted = message;
    }
  }

  @Override
  public void diskRead(
      long ticket, FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {
    boolean isWhole = files.read(file, fileOffset, buffer, offset, length);
    add(ticket, isWhole ? DiskStatus.OK : DiskStatus.IO_ERROR, buffer, isWhole ? length : 0);
  }

  @Override
  public void diskList(long ticket, ByteBuffer buffer, int offset, int length) {
    int bytes = FileNames.list(files.sizes(), buffer, offset, length);
    add(ticket, DiskStatus.OK, buffer, bytes);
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
    add(ticket, DiskStatus.OK, buffer, length);
  }

  @Override
  public void diskCreate(long ticket, FileId file, long sizeBytes, FileContent content) {
    add(ticket, DiskStatus.OK, null, 0);
  }

  @Override
  public void diskSync(long ticket, FileId file) {
    add(ticket, DiskStatus.OK, null, 0);
  }

  @Override
  public void diskDelete(long ticket, FileId file) {
    add(ticket, DiskStatus.OK, null, 0);
  }

  private void add(long ticket, DiskStatus status, @Nullable ByteBuffer buffer, int length) {
    done.add(new Done(ticket, status, buffer, length));
  }
}
