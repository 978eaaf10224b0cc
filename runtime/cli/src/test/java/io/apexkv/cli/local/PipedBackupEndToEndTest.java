package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apexkv.cli.ApexRun;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups pass through standard output, standard input and named pipes. */
@Tag("full")
@Tag("long")
class PipedBackupEndToEndTest extends LocalClusterFixture {

  @Test
  void aStreamRestoresTheClusterAndACutOneFails() throws Exception {
    String port = Ports.someFree(1).toString();
    on("old", "up --memory 128m", "--ports", port).ended(0);
    on("old", "cli PUT greeting hello").ended(0);
    List<String> backup = List.of("backup", "--dir", files("old").root().toString(), "-");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ApexRun.into(out, backup).ended(0).complained("saved 1 key", "to standard output");
    ApexRun.into(closed(), backup).ended(1).said("did not take the whole backup");
    on("old", "kill", "all").ended(0);

    byte[] whole = out.toByteArray();
    piping(whole, () -> ApexRun.apex("inspect", "-")).ended(0);
    byte[] cut = Arrays.copyOf(whole, whole.length - 1);
    piping(cut, () -> ApexRun.apex("inspect", "-")).ended(1);
    piping(cut, () -> on("cut", "restore", "-")).ended(64).said("standard input is cut off");
    assertFalse(Files.exists(files("cut").root()));

    Path pipe = directory.resolve("pipe");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    Path file = Files.write(directory.resolve("file"), whole);
    Process writer = new ProcessBuilder("cp", file.toString(), pipe.toString()).start();
    try {
      on("new", "restore", pipe.toString(), "--ports", port).ended(0);
    } finally {
      writer.destroy();
    }
    on("new", "up --memory 128m").ended(0);
    on("new", "cli GET greeting").ended(0).printed("hello");
  }

  @Test
  void whatIsNoFileNameIsRefused() {
    ApexRun.apex("migrate", "-", directory.toString()).ended(64).said("write ./-");
    apex("status", "--token-file", "-").ended(64).said("write ./-");
    apex("backup", "localhost:1").ended(64).said("write --servers localhost:1");
  }

  private static OutputStream closed() throws IOException {
    OutputStream stream = OutputStream.nullOutputStream();
    stream.close();
    return stream;
  }

  private static ApexRun piping(byte[] input, Supplier<ApexRun> command) {
    InputStream usual = System.in;
    System.setIn(new ByteArrayInputStream(input));
    try {
      return command.get();
    } finally {
      System.setIn(usual);
    }
  }
}
