package io.apexkv.server.disk;

import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.contract.DiskContract;
import io.apexkv.kernel.contract.DiskUnderTest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The disk contract that the simulated disk keeps too, on real files written with O_DIRECT. */
class FileDiskContractTest extends DiskContract {

  @TempDir Path directory;

  DiskMode mode() {
    return DiskMode.DIRECT;
  }

  @Override
  protected DiskUnderTest open() {
    return new Driver();
  }

  @Override
  protected void close(DiskUnderTest opened) {
    ((Driver) opened).disk.close();
  }

  private final class Driver extends ForwardsToDisk implements DiskUnderTest {
    @Override
    public void create(long ticket, FileId file, long sizeBytes) {
      create(ticket, file, sizeBytes, FileContent.ZEROS);
    }

    private final DiskBench bench = new DiskBench();
    private AsyncDisk disk = openDisk();

    private AsyncDisk openDisk() {
      return new FileDisk(directory, mode(), new DiskCounters(), "disk", bench::wake);
    }

    @Override
    public ByteBuffer buffer(int bytes) {
      return DirectMemory.allocate(bytes);
    }

    @Override
    protected AsyncDisk disk() {
      return disk;
    }

    @Override
    public Completion await() {
      try {
        bench.await(disk, 1);
      } catch (InterruptedException interrupted) {
        throw new AssertionError(interrupted);
      }
      return bench.done.removeFirst();
    }

    @Override
    public void reopen() {
      disk.close();
      disk = openDisk();
    }
  }
}
