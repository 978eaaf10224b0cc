package io.apexkv.kernel.store.scrub;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.wal.LogChainVerifier;
import io.apexkv.kernel.store.wal.Wal;
import java.nio.ByteBuffer;
import java.util.List;

/** Scrubs the segments and spare files of the write-ahead log. */
record WalScrubTarget(Wal wal) implements ScrubTarget {

  @Override
  public List<FileId> files() {
    return wal.probe().files();
  }

  @Override
  public long bytes(FileId file) {
    return wal.isHeld() ? 0 : wal.probe().bytes(file); // recovery has verified a held log
  }

  @Override
  public void beginRead(FileId file) {
    wal.probe().beginRead();
  }

  @Override
  public @Nullable Finding verify(FileId file, long offset, ByteBuffer window, int length) {
    LogChainVerifier.Break broken = wal.probe().follow(file, offset, length);
    return broken == null ? null : new Finding(broken.file(), broken.offset());
  }

  @Override
  public void advance() {
    wal.probe().advance();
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
