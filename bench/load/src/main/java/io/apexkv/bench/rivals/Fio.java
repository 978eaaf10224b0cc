package io.apexkv.bench.rivals;

import io.apexkv.console.shell.Subprocess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Measures the bare disk with fio, without the page cache. */
public final class Fio {

  // Field indexes in fio's terse output, version 3.
  private static final int READS_PER_SECOND = 7;
  private static final int WRITTEN_KIB_PER_SECOND = 47;

  private final Path program;
  private final Path file;
  private final long bytes;

  private Fio(Path program, Path file, long bytes) {
    this.program = program;
    this.file = file;
    this.bytes = bytes;
  }

  /** Uses a test file of this size, which is left in the directory. Empty without fio. */
  public static Optional<Fio> in(Path directory, long bytes) {
    return Optional.ofNullable(Programs.find("fio"))
        .map(program -> new Fio(program, directory.resolve("fio"), bytes));
  }

  /** Random 4 KiB reads per second, at a node's queue depth. */
  public double readsPerSecond(long nanos) throws IOException {
    String runtime = "--runtime=" + TimeUnit.NANOSECONDS.toMillis(nanos) + "ms";
    return run(
        READS_PER_SECOND,
        "--rw=randread",
        "--bs=4k",
        "--numjobs=32",
        "--thread",
        "--time_based",
        runtime);
  }

  /** Sequential write throughput to a new file, including the final fsync. */
  public double writtenBytesPerSecond() throws IOException {
    Files.deleteIfExists(file);
    return 1024 * run(WRITTEN_KIB_PER_SECOND, "--rw=write", "--bs=1m", "--end_fsync=1");
  }

  private double run(int field, String... options) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "--name=apexkv",
                "--direct=1",
                "--group_reporting",
                "--minimal"));
    command.addAll(List.of("--filename=" + file.getFileName(), "--size=" + bytes));
    command.addAll(List.of(options));
    File directory = file.toAbsolutePath().resolveSibling(".").toFile();
    ProcessBuilder fio = new ProcessBuilder(command).directory(directory).redirectErrorStream(true);
    String output = Subprocess.run(fio).output();
    return output
        .lines()
        .filter(line -> line.startsWith("3;"))
        .map(line -> Double.parseDouble(line.split(";", -1)[field]))
        .filter(value -> value > 0)
        .findFirst()
        .orElseThrow(() -> new IOException("fio failed: " + output));
  }
}
