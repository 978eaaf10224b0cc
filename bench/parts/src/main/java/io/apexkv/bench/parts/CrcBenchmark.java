package io.apexkv.bench.parts;

import io.apexkv.kernel.base.Crc;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** CRC-32C of a range of a direct buffer. */
public class CrcBenchmark extends NanosPerOperation {

  @Param({"64", "340", "4096", "65536"})
  int bytes;

  private final Crc crc = new Crc();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 17);

  /** A checksum in one step. */
  @Benchmark
  public int checksum() {
    return crc.of(buffer, 64, bytes);
  }
}
