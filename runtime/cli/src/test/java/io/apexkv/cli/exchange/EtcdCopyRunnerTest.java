package io.apexkv.cli.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.status.Reachable;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Screen;
import io.apexkv.etcd.copy.EtcdCopier;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Copies of a protected keyspace that are interrupted, or can't learn of its protection. */
@Tag("full")
@Tag("long")
@Timeout(300)
class EtcdCopyRunnerTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
  private final EtcdCopyRunner runner =
      new EtcdCopyRunner(new Screen(nowhere, nowhere, false, false), false, "etcd", false);

  private RunningNode node;
  private ClusterConnection access;
  private Path snapshot;

  @BeforeEach
  void importProtectedKeyspace(@TempDir Path directory) throws Exception {
    NodeSettings settings =
        RunningNode.formatted(directory.resolve("data"), 1, RunningNode.members(1), 1);
    node = RunningNode.start(settings);
    node.node.logins().setEtcdKeyspace("etcd");

    access = new ClusterConnection(Reachable.at(List.of(settings.localAddress())), TIMEOUT);
    access.client().history("source").create();
    access.client().history("source").put("secret", "swordfish");
    snapshot = Files.createFile(directory.resolve("snapshot.db"));
    EtcdCopier.save(
        access.client()::submit, Optional::empty, _ -> true, "source", snapshot, (_, _, _) -> {});
    runner.load((target, progress) -> EtcdCopier.loadSnapshot(snapshot, target, progress), access);
  }

  @AfterEach
  void stop() throws Exception {
    NodeConnector.configure(_ -> NodeDialer.PLAIN);
    access.close();
    node.close();
  }

  @Test
  void thePeerPortChangesItsOwnerBeforeTheKeyspaceOpens() {
    int dropped = keyspace();
    access.client().history("etcd").drop();
    assertEquals(new ClosedPort(dropped), ClosedPort.of(importUntil("copying keys")));

    UserTable users = importUntil("comparing");
    assertEquals(new ClosedPort(keyspace()), ClosedPort.of(users));
  }

  @Test
  void aRefusedInfoDoesNotMeanNoAuthentication() {
    String token = Secrets.newToken();
    RoleRow reader = new RoleRow("reader", List.of(new Grant(Permission.READ, keyspace(), "")));
    access
        .users()
        .change(
            table ->
                table
                    .with(reader)
                    .with(
                        table
                            .newUser("anna")
                            .withRoles(List.of("reader"))
                            .withSecrets(List.of(Secrets.ofToken(token)))));
    NodeConnector.configure(_ -> NodeDialer.PLAIN.as("", token));
    access.reconnect();

    Path file = snapshot.resolveSibling("export.db");
    UserMistake refusal = assertThrows(UserMistake.class, () -> runner.save(access, file));
    assertTrue(refusal.paragraph().contains("'monitor'"), refusal.paragraph());
  }

  private int keyspace() {
    return access.histories().require("etcd").id();
  }

  /** Returns the users after an import has died in a step. */
  private UserTable importUntil(String lastStep) {
    EtcdCopier.CopyProgress dying =
        (step, _, _) -> {
          if (step.equals(lastStep)) {
            throw new CancellationException();
          }
        };
    assertThrows(
        CancellationException.class,
        () -> runner.load((target, _) -> EtcdCopier.loadSnapshot(snapshot, target, dying), access));
    return access.users().newest().table();
  }
}
