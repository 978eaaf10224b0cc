package io.apexkv.bench.rivals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Measures the bare disk with fio, without the page cache. */
public final class Fio {

  // Places in fio's terse output, version 3.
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

  /** One whose file of so many bytes stays in a directory; empty if fio is not installed. */
  public static Optional<Fio> in(Path directory, long bytes) {
    return Optional.ofNullable(Programs.find("fio"))
        .map(program -> new Fio(program, directory.resolve("fio"), bytes));
  }

  /** Random reads of 4 KiB a second, with as many under way as a node has. */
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

  /** Bytes a second with which it writes a new file from beginning to end, and syncs it. */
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
    Process process =
        new ProcessBuilder(command)
            .directory(file.toAbsolutePath().resolveSibling(".").toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return said.lines()
        .filter(line -> line.startsWith("3;"))
        .map(line -> Double.parseDouble(line.split(";", -1)[field]))
        .filter(value -> value > 0)
        .findFirst()
        .orElseThrow(() -> new IOException("fio failed: " + said.strip()));
  }
}
