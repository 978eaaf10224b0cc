package io.apexkv.kernel.node;

import io.apexkv.kernel.wire.ClientCommand;

/** Snapshots of group 1 at a moment that a test chooses. */
final class TestSnapshots {

  private TestSnapshots() {}

  /** Begins a snapshot whose writes do not complete until {@link MiniServer#snapshotsHeld} ends. */
  static void beginAndHold(MiniCluster cluster, MiniServer server, MiniClient client) {
    server.snapshotsHeld = true;
    long index = server.kernel.view(1).appliedIndex();
    for (int i = 0; i < 2; i++) { // the first request only makes the file
      client.send(ClientCommand.SAVE_SNAPSHOT, MiniClient.saving(1, index));
      client.frame();
      cluster.run(25);
    }
  }
}
