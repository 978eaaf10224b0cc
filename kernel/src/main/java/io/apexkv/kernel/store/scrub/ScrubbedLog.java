package io.apexkv.kernel.store.scrub;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.wal.LogProbe;
import io.apexkv.kernel.store.wal.Wal;
import java.nio.ByteBuffer;
import java.util.List;

/** The segments of the log, and its spare files. */
record ScrubbedLog(Wal wal) implements ScrubbedFiles {

  @Override
  public List<FileId> files() {
    return wal.probe().files();
  }

  @Override
  public long bytes(FileId file) {
    return wal.isHeld() ? 0 : wal.probe().bytes(file); // the boot has judged a log that is held
  }

  @Override
  public void asking(FileId file) {
    wal.probe().asking();
  }

  @Override
  public @Nullable Finding judge(FileId file, long offset, ByteBuffer window, int length) {
    LogProbe.Break broken = wal.probe().follow(file, offset, length);
    return broken == null ? null : new Finding(broken.file(), broken.offset());
  }

  @Override
  public void goOn() {
    wal.probe().goOn();
  }

  @Override
  public void damaged(Finding finding) {
    wal.salvage().damaged(finding.file(), finding.offset());
  }

  @Override
  public void lost(FileId file) {
    wal.salvage().lost(file);
  }
}
