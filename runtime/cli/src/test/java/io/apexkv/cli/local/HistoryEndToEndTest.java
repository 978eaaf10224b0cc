package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.client.ApexClient;
import io.apexkv.client.HistoryKeyspace;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** The commands on a keyspace with history, in a real cluster. */
@Tag("full")
@Tag("long")
@Timeout(value = 400, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
class HistoryEndToEndTest extends LocalClusterFixture {

  /** More than a page of SCAN. */
  private static final int KEYS = 150;

  @Test
  void aRestoreKeepsKeysAndRightsAndTellsOldWatchesToListAgain() throws IOException {
    String port = Ports.someFree(1).toString();
    on("old", "up --secure --memory 256m", "--ports", port).ended(0);
    on("old", "keyspace create config --kind history").ended(0).said("is ready");
    on("old", "role grant app write app/ --keyspace config").ended(0);
    Files.writeString(
        directory.resolve("token"), on("old", "user add ada --role app").ended(0).out());
    asAda("old", "PUT app/a 1").ended(0).said("revision 2");
    asAda("old", "PUT other 1").ended(1).said("REFUSED");
    on("old", "backup", directory.resolve("history.backup").toString())
        .ended(0)
        .said("saved all keyspaces with history in 1 group");
    on("old", "cli", "PUT plain 1").ended(0);

    String file = directory.resolve("saved.backup").toString();
    on("old", "backup", file).ended(0).said("saved 1 key in").said("keyspaces with history");
    asAda("old", "PUT app/a lost").ended(0).said("revision 3");
    on("old", "down").ended(0);
    assertTrue(
        Files.readString(files("old").node(1).resolve("audit")).contains("CREATE name=config"));
    on("new", "restore", file, "--ports", port).ended(0).said("restored 1 key in");
    on("new", "up --secure --memory 256m").ended(0);

    on("new", "role list").said("app write config app/");
    assertEquals("1\n", asAda("new", "GET app/a").out());
    asAda("new", "GET other").ended(1).said("REFUSED");
    long revision = Long.parseLong(asAda("new", "REVISION").out().strip());
    assertTrue(revision > 1L << 40, "revision " + revision);
    asAda("new", "WATCH app/a --revision 4").ended(1).said("COMPACTED");
    asAda("new", "PUT app/a 2").said("revision " + (revision + 1));
  }

  @Test
  void theCommandsKnowTheKindOfAKeyspace() throws IOException {
    apex("up --memory 256m", "--ports", Ports.someFree(2).toString()).ended(0);
    apex("keyspace create config --kind history").ended(0);
    apex("keyspace create carts --kind quorum --copies 2 --read 2 --write 1").ended(0);
    kindsDoNotMix();
    scansAndLeasesWork();

    apex("keyspace drop config").ended(64).said("with 150 keys and all revisions");
    apex("keyspace drop config --yes").ended(0);
    apex("keyspace drop config --yes").ended(64).said("there is no keyspace");

    apex("kill 2").ended(0);
    apex("keyspace list").ended(1).said("carts quorum").said("Group 1 does not report");
    apex("keyspace create more --kind quorum --copies 1").ended(1).said("that the name is free");
    apex("cli METRICS").ended(1);
    apex("cli --keyspace carts", "PUT a 1").ended(0);
  }

  private void kindsDoNotMix() {
    apex("keyspace create config --kind history").ended(0).said("exists already");
    apex("keyspace create carts --kind history").ended(64).said("is a quorum keyspace");
    apex("keyspace create more --kind history --sloppy").ended(64).said("only for a quorum");
    for (String command :
        List.of(
            "keyspace create config --kind quorum",
            "keyspace check config",
            "explain keyspace config",
            "export --keyspace config")) {
      apex(command).ended(64).said("'config' is a keyspace with history");
    }
    apex("export").ended(2).said("Left out: config");
    apex("cli", "COMPACT 2").ended(64).said("needs a keyspace with history");
    apex("cli", "USE config", "INCR a").ended(64).said("has no command 'INCR'");
    apex("cli", "USE config", "KEYS --limit 1", "USE default", "INCR a").ended(0);
  }

  private void scansAndLeasesWork() throws IOException {
    List<String> keys = IntStream.range(0, KEYS).mapToObj("k%03d"::formatted).toList();
    try (ApexClient client = connect("apex")) {
      HistoryKeyspace config = client.history("config");
      keys.forEach(key -> config.put(key, "v"));
    }
    assertEquals(keys, inConfig("KEYS k").out().lines().toList());
    assertEquals(keys.subList(0, 99), inConfig("KEYS --revision 100").out().lines().toList());
    assertEquals("k098\nk099\n", inConfig("KEYS k0 --from k098 --to z").out());
    assertEquals("", inConfig("KEYS k001 --to ''").ended(0).out());
    assertEquals("", inConfig("KEYS k0 --from z").ended(0).out());
    inConfig("GET k --revision 999").ended(1).said("the newest revision is 151");
    inConfig("GET k --revision 9999999999999999999").ended(64).said("a number from 1");
    apex("keyspace list").said("config keeps revisions 1 to 151");

    String lease = inConfig("GRANT 1h").ended(0).out().strip();
    inConfig("PUTIN " + lease + " mine some words").ended(0);
    inConfig("ITEM mine").said("some words (revision 152, lease " + lease);
    inConfig("KEEPALIVE " + lease).ended(0);
    inConfig("LEASES").said(lease + " ends in");
    inConfig("REVOKE " + lease).said("revision 153");
    apex("cli --keyspace config --json", "WATCH mine --revision 153 --count 1")
        .said("\"change\":\"DELETED\",\"key\":\"mine\",\"revision\":153");
  }

  private ApexRun inConfig(String line) {
    return apex("cli --keyspace config --timeout 60", "-c", line);
  }

  private ApexRun asAda(String cluster, String line) {
    String authority = files(cluster).certificates().certificate(CertFolder.CA).toString();
    String token = directory.resolve("token").toString();
    return on(
        cluster,
        "cli --keyspace config --timeout 60",
        "--cacert",
        authority,
        "--token-file",
        token,
        "-c",
        line);
  }
}
