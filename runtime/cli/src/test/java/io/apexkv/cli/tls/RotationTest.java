package io.apexkv.cli.tls;

import static io.apexkv.cli.ApexRun.apex;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static picocli.CommandLine.populateCommand;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.ClusterKeyFile;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ClientTls;
import io.apexkv.client.FailedException;
import io.apexkv.client.HistoryWatch;
import io.apexkv.client.Watch;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.Member;
import io.apexkv.server.access.LoginFailure;
import io.apexkv.server.access.Secrets;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Credentials change while clients of a real node keep running. */
@Tag("full")
@Tag("long")
@Timeout(300)
class RotationTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path directory;
  private CertFolder files;
  private NodeSettings settings;
  private RunningNode node;
  private String address;

  @BeforeEach
  void start() throws Exception {
    files = new CertFolder(directory.resolve("tls"));
    List<Member> members = RunningNode.members(1);
    address = members.getFirst().address();
    settings = RunningNode.formatted(directory.resolve("data"), 1, members, 1);
    startWithNewKeys();
  }

  @AfterEach
  void stop() throws Exception {
    NodeConnector.configure(_ -> NodeDialer.PLAIN);
    node.close();
  }

  @Test
  void clientsReloadTheClusterKeyTheCaAndTheirCertificate() throws Exception {
    Path ca = files.certificate("ca");
    Path certificate = files.certificate("client");
    Path key = files.key("client");
    NodeDialer command = dialer("--cacert=" + ca, "--cert=" + certificate, "--key=" + key);
    try (ApexClient withKey = open(dialer("--cluster-key=" + files.clusterKey()).client(address));
        ApexClient withCertificate = open(command.client(address));
        ApexClient library =
            open(ApexClient.builder(address).tls(ClientTls.fromPem(ca, certificate, key)))) {
      node.close();
      Files.move(files.folder(), directory.resolve("old"));
      startWithNewKeys();
      List.of(withKey, withCertificate, library).forEach(RotationTest::assertServed);
    }

    // Half of a rotation changes nothing, and neither does an expired certificate.
    Files.writeString(key, Files.readString(files.key("node")));
    open(command.client(address)).close();
    files.issueClient("client", -1);
    open(command.client(address)).close();
    Files.delete(ca);
    open(command.client(address)).close();
  }

  @Test
  void aCommandReloadsItsTokenFile() throws Exception {
    Path file = Files.writeString(directory.resolve("token"), admin("user add shop --role writer"));
    var login = populateCommand(new LoginOptions(), "--token-file=" + file).login(Map.of());
    try (ApexClient client = open(login.apply(files.dialer()).client(address));
        Watch watch = client.watch("k")) {
      Files.writeString(file, admin("user secret shop"));
      admin("user secret shop --keep-newest");
      assertServed(client);
      assertTrue(watch.next(TIMEOUT).isPresent());
    }
  }

  @Test
  void passwordsOverlapAndTheRevokedOneEndsItsWatches() throws Exception {
    admin("keyspace create log --kind history");
    adminWithInput("old password", "user add shop --role writer --password");
    adminWithInput("new password", "user secret shop --password --keep-old");
    ApexClientBuilder stale = files.dialer().as("shop", "old password").client(address);
    try (ApexClient moved = open(files.dialer().as("shop", "new password").client(address));
        ApexClient old = open(stale);
        ApexClient impatient = stale.timeout(Duration.ofSeconds(5)).build();
        Watch watch = old.watch("other");
        HistoryWatch history = impatient.history("log").watch(KeyInterval.all(), 0)) {
      admin("user secret shop --keep-newest");
      assertServed(moved);
      assertRefused(() -> watch.next(TIMEOUT));
      assertRefused(() -> watch.iterator().hasNext());
      assertRefused(() -> history.next(TIMEOUT));
    }
  }

  @Test
  void aWrongSecretIsAnsweredLateSoThatRetriesArePaced() throws Exception {
    admin("user add shop");
    try (Socket socket = files.dialer().socket(address, TIMEOUT)) {
      long startNanos = System.nanoTime();
      socket.getOutputStream().write(NodeDialer.PLAIN.as("", Secrets.newToken()).redisLogin());
      assertEquals('-', socket.getInputStream().read());
      assertTrue(System.nanoTime() - startNanos >= Duration.ofMillis(250).toNanos());
    }
  }

  @Test
  void aFailingSecretSupplierFailsOnlyItsConnection() {
    String token = admin("user add shop --role writer");
    AtomicBoolean hasFailed = new AtomicBoolean();
    Supplier<String> secret =
        () -> {
          if (!hasFailed.getAndSet(true)) {
            throw new IllegalStateException("the vault is sealed");
          }
          return token;
        };
    open(files.dialer().client(address).login("", secret)).close();
    assertTrue(hasFailed.get());
  }

  private void startWithNewKeys() throws Exception {
    Keys.make(files.folder()).folder().createClusterKey();
    Keys keys = new Keys(files, ClusterKeyFile.read(files.clusterKey()));
    node = RunningNode.start(settings.withKeys(keys.cluster()).withTls(keys.ofNode()));
    open(NodeDialer.of(keys.ofClient()).client(address)).close();
  }

  private static NodeDialer dialer(String... options) {
    return populateCommand(new ClientTlsOptions(), options).dialer(Map.of()).orElseThrow();
  }

  private static ApexClient open(ApexClientBuilder builder) {
    ApexClient client = builder.timeout(TIMEOUT).build();
    assertServed(client);
    return client;
  }

  private static void assertServed(ApexClient client) {
    client.put("k", "v");
    assertEquals(Optional.of("v"), client.get("k"));
  }

  private static void assertRefused(Executable call) {
    String message = assertThrows(FailedException.class, call).getMessage();
    assertEquals("REFUSED: " + LoginFailure.WRONG.message(), message);
  }

  private String admin(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.addAll(List.of("--servers=" + address, "--cluster-key=" + files.clusterKey()));
    return apex(words.toArray(String[]::new)).ended(0).out().strip();
  }

  private void adminWithInput(String input, String command) {
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
    try {
      admin(command);
    } finally {
      System.setIn(original);
    }
  }
}
