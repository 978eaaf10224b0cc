package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** WATCH_USERS and CONFIRM_USERS, at a follower of group 0. */
final class UserReadersTest {

  private final MiniCluster cluster = MiniCluster.elected(3, 1, Configs.SMALL);
  private final MiniServer leader = cluster.elect(0);
  private final MiniServer follower = cluster.follower(0);
  private final MiniClient admin = MiniClient.ordered(cluster, leader, 1);
  private final MiniClient endpoint = MiniClient.ordered(cluster, follower, 2);

  @BeforeEach
  void theClusterHasItsLevel() {
    cluster.run(500);
  }

  private long change() {
    Payload change =
        new Payload().u64(leader.kernel.users().version()).raw(UserCodec.encode(UserTable.OPEN));
    assertEquals("OK", admin.ask(ClientCommand.SET_USERS, change));
    return leader.kernel.users().version();
  }

  private void watch(long version) {
    endpoint.send(ClientCommand.WATCH_USERS, new Payload().u64(version).u64(1000));
  }

  private void confirm(long version) {
    admin.sendTo(follower.node, ClientCommand.CONFIRM_USERS, new Payload().u64(version).u64(400));
  }

  private static long number(MiniClient client) {
    ByteBuffer answer = client.frame();
    assertEquals(ClientAnswer.INDEX, ClientFrame.command(answer, 0), MiniClient.text(answer));
    return answer.getLong(ClientFrame.HEADER_BYTES);
  }

  private void assertWaitsMillis(long millis) {
    assertEquals((double) millis, number(admin) / 1e6, 30);
  }

  @Test
  void aWatchEndsWithTheNextTableWithoutAHeartbeat() {
    long version = 0;
    for (int i = 0; i < 5; i++) {
      watch(version);
      cluster.run(7);
      assertFalse(endpoint.hasAnswer());
      version = change();
      cluster.run(2);
      assertTrue(endpoint.hasAnswer());
      assertEquals(version, number(endpoint));
    }
    watch(version);
    assertEquals(version, number(endpoint), "after the wait");
  }

  @Test
  void aConfirmationWaitsForTheAcknowledgement() {
    watch(0);
    long version = change();
    confirm(version);
    cluster.run(100);
    assertFalse(admin.hasAnswer(), "an answer is no acknowledgement");
    watch(number(endpoint));
    cluster.run(3);
    assertTrue(admin.hasAnswer());
    assertEquals(0, number(admin));
  }

  @Test
  void theCopyOfASilentOrDisconnectedReaderMustExpire() {
    watch(0);
    long version = change();
    confirm(version);
    assertWaitsMillis(600);
    endpoint.close();
    confirm(version);
    assertWaitsMillis(600);
    cluster.run(600);
    confirm(version);
    assertEquals(0, number(admin));
  }

  @Test
  void aReaderThatOnlyPollsNeverAcknowledges() {
    endpoint.ask(ClientCommand.GET_USERS, new Payload());
    long version = change();
    cluster.run(200);
    endpoint.ask(ClientCommand.GET_USERS, new Payload());
    confirm(version);
    assertWaitsMillis(1000);
  }

  @Test
  void aRestartedNodeHasForgottenItsReaders() {
    long version = change();
    long bootNanos = cluster.now;
    cluster.restart(follower);
    cluster.run(300);
    confirm(version);
    assertWaitsMillis(1000 - (cluster.now - bootNanos) / MiniCluster.MILLI);
  }

  @Test
  void aNodeWithoutTheTableConfirmsNothing() {
    confirm(change() + 1);
    assertBegins("BUSY: this node has not applied", admin.text());
  }

  @Test
  void wrongRequestsAreRefused() {
    for (long millis : new long[] {-1, 1001}) {
      assertBegins(
          "MALFORMED", endpoint.ask(ClientCommand.WATCH_USERS, new Payload().u64(0).u64(millis)));
    }
    assertBegins("MALFORMED", endpoint.ask(ClientCommand.CONFIRM_USERS, new Payload()));
    watch(0);
    watch(0);
    assertEquals(0, number(endpoint));
    assertBegins("BUSY", endpoint.text());
  }
}
