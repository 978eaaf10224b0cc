package io.apexkv.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.access.RemoteCaller;
import java.io.File;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditFileTest {
  private static final RemoteCaller APP =
      new RemoteCaller(InetAddress.getLoopbackAddress(), "CN=app");
  private static final AuditEvent SCRUB =
      new AuditEvent(AuditEvent.Kind.ADMIN, APP, AuditEvent.EntryPoint.CLIENT, "SCRUB", "ok");

  @TempDir private Path folder;

  private List<String> written(long bytes, Consumer<AuditFile> events) throws Exception {
    Path file = folder.resolve("audit");
    AuditFile audit = AuditFile.open(file, bytes, 7);
    events.accept(audit);
    audit.closeWithin(Duration.ofMinutes(1));
    return Files.readAllLines(file).stream()
        .map(line -> line.replaceFirst("\"time\":\"[^\"]*Z\",", "").replace('"', '\''))
        .toList();
  }

  @Test
  void eachCommandHasALineAndRepeatedLoginsAreCounted() throws Exception {
    String caller = "'door':'client','address':'127.0.0.1','name':'CN=app'";
    String command = "{'node':7,'event':'admin'," + caller + ",'what':'SCRUB','outcome':'ok'}";
    assertEquals(
        List.of(
            "{'node':7,'event':'login'," + caller + "}",
            command,
            command,
            "{'node':7,'event':'login'," + caller + ",'repeats':1}"),
        written(
            1 << 20,
            audit -> {
              for (int i = 0; i < 2; i++) {
                audit.login(APP, AuditEvent.EntryPoint.CLIENT);
                audit.add(SCRUB);
              }
            }));
  }

  @Test
  void aFloodOfRefusalsIsCountedAndHidesNoCommand() throws Exception {
    int flood = 50_000;
    List<String> lines =
        written(
            1 << 20,
            audit -> {
              for (int i = 0; i < flood; i++) {
                audit.refusal(APP, AuditEvent.EntryPoint.HTTP, "reason " + i);
              }
              audit.add(SCRUB);
            });
    assertTrue(lines.get(AuditLogFormatter.MAX_REFUSALS).contains("SCRUB"));
    assertEquals(
        "{'node':7,'event':'dropped','count':" + (flood - AuditLogFormatter.MAX_REFUSALS) + "}",
        lines.getLast());
  }

  @Test
  void aCallersTextStaysText() throws Exception {
    List<String> lines =
        written(
            1 << 20,
            audit ->
                audit.refusal(
                    APP, AuditEvent.EntryPoint.HTTP, "\n\033[2J\u009b" + "x".repeat(9000)));
    assertEquals(1, lines.size());
    assertTrue(lines.getFirst().matches("[ -~]{500,700}"), lines.getFirst());
  }

  @Test
  void theFileAndItsPartsAreBounded() throws Exception {
    written(
        10_000,
        audit -> {
          for (int i = 0; i < 500; i++) {
            audit.add(SCRUB);
          }
        });
    long[] sizes = Arrays.stream(folder.toFile().listFiles()).mapToLong(File::length).toArray();
    assertEquals(5, sizes.length);
    assertTrue(Arrays.stream(sizes).sum() < 11_000);
  }
}
