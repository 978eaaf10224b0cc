package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.DirectoryCopies;
import io.apexkv.cli.process.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(300)
class CopiedClusterTest extends LocalClusterFixture {

  @Test
  void noCommandOnACopyReachesTheOriginal() throws IOException {
    apex("up --segment-bytes 8m --memory 128m", "--ports", "" + Ports.oneFree()).ended(0);
    apex("cli", "PUT", "k", "original").ended(0);
    NodeProcess original = Objects.requireNonNull(files().pid(1).living());
    DirectoryCopies.copy(files().root(), files("copy").root());
    String move = "up --ports " + Ports.oneFree();

    on("copy", "cli", "PUT", "k", "copy").ended(64).said("is a copy of the cluster");
    for (String command : List.of("status", "up", move, "restart all", "kill 1", "server list")) {
      on("copy", command).ended(64).said("is a copy of the cluster");
    }
    on("copy", "down").ended(0).said("No node was running");
    assertTrue(original.isAlive());

    apex("down").ended(0);
    on("copy", move).ended(0);
    apex("up").ended(0);
    on("copy", "cli", "PUT", "k", "copy").ended(0);
    apex("cli", "GET", "k").ended(0).printed("original");
  }
}
