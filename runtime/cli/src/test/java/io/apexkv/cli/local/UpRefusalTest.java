package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.ClusterPlan;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.NewCluster;
import io.apexkv.cli.process.NodeProcess;
import io.apexkv.cli.process.NodeStarter;
import io.apexkv.cli.process.PortList;
import io.apexkv.cli.process.Signal;
import io.apexkv.cli.process.Wipe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code up} refuses leaves no trace: the next plain {@code up} finds what was there before.
 */
class UpRefusalTest {

  /** Options that no cluster of three can have, and a word of the answer. */
  private static final Map<List<String>, String> IMPOSSIBLE =
      Map.ofEntries(
          Map.entry(List.of("--memory", "1m"), "needs at least"),
          Map.entry(List.of("--memory", "1000000g"), "--memory"),
          Map.entry(List.of("--memory", "lots"), "is not a size"),
          Map.entry(List.of("--log-budget", "1m"), "at least two segments"),
          Map.entry(List.of("--segment-bytes", "5"), "a multiple of 4096"),
          Map.entry(List.of("--segment-bytes", "1m"), "--segment-bytes is too small"),
          Map.entry(List.of("--tail-bytes", "0"), "do not work together"),
          Map.entry(List.of("--election-timeout", "0"), "expected 1 to"),
          Map.entry(List.of("--log-level", "loud"), "expected one of"),
          Map.entry(List.of("--log-file-size", "1"), "expected at least"),
          Map.entry(List.of("--record", "/no/such/place/file"), "does not exist"),
          Map.entry(List.of("--ports", "7001,7001,7002"), "is listed twice"),
          Map.entry(List.of("--ports", "7001,7002,70000"), "is not a port"),
          Map.entry(List.of("--http", "on"), "expected a port"),
          Map.entry(List.of("--http", "8080"), "needs its own port"),
          Map.entry(List.of("--http", "+65000"), "is above 65535"),
          Map.entry(List.of("--http", "off", "--admin"), "need HTTP"),
          Map.entry(List.of("--http-hosts", "http://a"), "expected host names"),
          Map.entry(List.of("--hold-level", "3"), "can't be rolled back"),
          Map.entry(List.of("--old-clients=false"), "Upgrade the programs"),
          Map.entry(List.of("--timeout", "0"), "expected 1 to"));

  @TempDir private Path directory;
  private ClusterFiles files;

  @BeforeEach
  void begin() {
    files = new ClusterFiles(directory.resolve("apex"));
  }

  @AfterEach
  void nothingRuns() throws IOException {
    for (int node = 1; node <= 3; node++) {
      NodeProcess process = files.pid(node).living();
      if (process != null) {
        process.signal(Signal.KILL);
      }
    }
  }

  @Test
  void aNewClusterIsNotBegunWithSettingsThatItCannotHave() {
    refuse(
        List.of("--groups", "1024", "--memory", "100m"),
        "1024 groups in a cluster of 3 needs at least");
    refuse(List.of("--groups", "1025"), "expected 1 to 1024");
    refuse(List.of("--nodes", "10"), "expected 1 to 9");
    refuse(List.of("--nodes", "2", "--ports", "7001,7002,7003"), "--ports lists 3");
    IMPOSSIBLE.forEach(this::refuse);
    assertFalse(Files.exists(files.root()), "not even the directory was made");
  }

  @Test
  void aClusterKeepsItsSettingsWhenOthersAreRefused() throws Exception {
    LocalCluster cluster =
        new ClusterPlan(3, Ports.someFree(3), null, Map.of("memory", "128m")).make();
    Files.createDirectories(files.root());
    NewCluster.format(files, cluster);
    String before = Files.readString(files.cluster());
    refuse(List.of("--groups", "2"), "can't change to 2");
    IMPOSSIBLE.forEach(this::refuse);
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Integer> ports = new ArrayList<>(Ports.someFree(2).ports());
      ports.add(taken.getLocalPort());
      refuse(List.of("--ports", new PortList(ports).toString()), "in use by another program");
    }
    assertEquals(before, Files.readString(files.cluster()));
  }

  @Test
  void whatNodesDoNotSurviveIsTakenBack() throws Exception {
    Properties before = (Properties) System.getProperties().clone();
    System.setProperty(NodeStarter.NODE_OPTIONS, "-XX:NoSuchOptionOfJava");
    try {
      String ports = Ports.someFree(3).toString();
      up(List.of("--ports", ports))
          .ended(1)
          .complained("NoSuchOptionOfJava", "The new cluster was deleted again.");
      assertEquals(List.of(), Wipe.targets(files));

      LocalCluster cluster = new ClusterPlan(null, PortList.parse(ports), 1, Map.of()).make();
      NewCluster.format(files, cluster);
      up(List.of("--memory", "128m")).ended(1).complained("The old settings were restored.");
      assertEquals(cluster, LocalCluster.read(files));
    } finally {
      System.setProperties(before);
    }
  }

  @Test
  void whatOthersKeepInTheDirectoryIsNeitherUsedNorDeleted() throws Exception {
    Files.createDirectories(files.node(1));
    Path thesis = Files.writeString(files.node(1).resolve("thesis.tex"), "precious");
    refuse(List.of("--ports", Ports.someFree(3).toString()), "was not made by 'up'");
    Path cluster = Files.writeString(files.cluster(), "of stars");
    refuse(List.of(), "was not written by 'up'");
    Path lock = Files.writeString(files.lock(), "of a canal");
    ApexRun down =
        ApexRun.apex("down", "--wipe", "--yes", "--dir", files.root().toString()).ended(0);
    assertTrue(down.out().startsWith("There is no local cluster"), down::toString);
    assertEquals("precious", Files.readString(thesis));
    assertEquals("of stars", Files.readString(cluster));
    assertEquals("of a canal", Files.readString(lock));
  }

  private void refuse(List<String> options, String words) {
    ApexRun run = up(options);
    assertEquals(64, run.exitCode(), () -> options + ": " + run);
    assertTrue(run.err().contains(words), () -> options + ": " + run);
  }

  private ApexRun up(List<String> options) {
    List<String> arguments = new ArrayList<>(List.of("up", "--dir", files.root().toString()));
    arguments.addAll(options);
    return ApexRun.of(arguments);
  }
}
