package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.tls.ClientTlsFiles;
import io.apexkv.cli.ApexRun;
import io.apexkv.cli.local.Ports;
import io.apexkv.cli.process.NodeStarter;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.cli.tls.CertFolder;
import io.apexkv.cli.users.UserClient;
import io.apexkv.console.shell.Subprocess;
import io.apexkv.embedded.ApexNode;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.server.node.SuperblockPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Who may read a key: entry point × security setting × port × kind of caller. Each test starts one
 * entry point, and has a table for each setting. A caller is one of these:
 *
 * <ul>
 *   <li>{@code anonymous};
 *   <li>{@code cert:NAME}, with the client certificate of that name;
 *   <li>{@code token:NAME}, with the token of that user;
 *   <li>{@code root}, with the password of etcd's root; {@code cert:NAME+root} has both.
 * </ul>
 *
 * <p>With an etcd endpoint, the column {@code binary} reads its keyspace. The columns {@code redis}
 * and {@code http} read the default keyspace.
 */
@Tag("full")
@Tag("long")
@Timeout(600)
class AccessMatrixTest {
  private static final String ROOT = "{'name':'root','password':'pw'}";
  private static final String BYPASS = "bypass etcd's authentication";
  private static final String GAINS = "would get the permissions of the user 'default'";

  private static final String LOOPBACK = "127.0.0.1";
  private static final String OUTSIDE = "192.0.2.1";

  @TempDir Path directory;

  private final String node = Deployment.freeAddress();
  private final String http = Deployment.freeAddress();
  private final String etcd = Deployment.freeAddress();
  private final Map<String, String> tokens = new HashMap<>();
  private final List<SpawnedNode> processes = new ArrayList<>();

  private String nodeScheme = "http://";
  private String etcdScheme = "http://";
  private String dialledHost = LOOPBACK;

  /** The options with which commands are an admin. */
  private String admin = "";

  /** The id of the endpoint's keyspace; 0 without one. */
  private int keyspace;

  @BeforeEach
  void createCertificates() {
    run("certs @/tls --hosts=127.0.0.1,192.0.2.1 --client=client --client=watcher --client=other"
            + " --client=unknown")
        .ended(0);
  }

  @AfterEach
  void stopAll() throws InterruptedException {
    NodeConnector.configure(_ -> NodeDialer.PLAIN);
    for (SpawnedNode process : processes) {
      process.kill();
    }
    processes.clear();
  }

  @Test
  void nodeWithoutTls() throws Exception {
    startNode("--etcd-port=" + port(etcd));
    fill("anonymous");
    addUser("watcher --role=monitor");
    expect(
        """
                       binary redis http
        anonymous      yes    yes   yes
        token:watcher  no     no    no
        """);

    apex("user remove watcher").ended(0);
    expect(
        """
                       binary redis http
        token:watcher  no     no    no
        """);

    addUser("anna --role=admin");
    addRoot("anonymous");
    call("anonymous", "auth/enable", "{}");
    admin = "--token-file=@/anna";
    apex("role remove etcd" + keyspace + "-peer-port-closed").ended(64).said(BYPASS);
    expect(
        """
                       binary redis http etcd
        anonymous      no     yes   yes  no
        token:watcher  no     no    no   no
        token:anna     yes    yes   yes  yes
        root           yes    yes   yes  yes
        """);

    apex("export --etcd-snapshot @/saved.db").ended(0);
    call("root", "auth/disable", "{}");
    expect(
        """
                   binary redis http etcd
        anonymous  yes    yes   yes  yes
        """);

    admin = "";
    apex("keyspace drop etcd --yes").ended(0);
    apex("import @/saved.db --keyspace=etcd").ended(0).said("commands need --user root");
    keyspace = keyspaceId();
    awaitEndpoint("root", "yes");
    expect(
        """
                   binary redis http etcd
        anonymous  no     yes   yes  no
        root       yes    yes   yes  yes
        """);
  }

  @Test
  void authenticationThatAnEarlierReleaseHasEnabled() throws Exception {
    String withEndpoint = "--etcd-port=" + port(etcd);
    startNode(withEndpoint);
    fill("anonymous");
    addRoot("anonymous");
    RoleRow enabled = new RoleRow(EtcdNames.authEnabled(keyspace), List.of());
    var _ = new UserClient(List.of(node)).change(table -> table.with(enabled));
    String remedy = "role grant etcd" + keyspace + "-peer-port-closed write ''";
    refusesToStart("etcd --port=0 --servers=" + node, remedy);
    stopAll();
    refusesToStart(nodeLine(withEndpoint), remedy);

    startNode("");
    apex(remedy).said("the change is made");
    stopAll();
    startNode(withEndpoint);
    expect(
        """
                   binary redis http etcd
        anonymous  no     yes   yes  no
        root       yes    yes   yes  yes
        """);
    String login = caller("anonymous").etcd(url("etcd"), "auth/authenticate", ROOT);
    assertTrue(login.contains("\"token\":\"ttl."), "the token expires");
  }

  @Test
  void nodeWithClientCertificates() throws Exception {
    String secure = secure() + " --etcd-port=" + port(etcd);
    startNode(secure);
    fill("cert:client");
    stopAll();
    startNode(secure + " --initial-users=watcher:admin"); // as after an upgrade
    addUser("anna --role=admin");
    addRoot("cert:client");
    apex("user secret etcd" + keyspace + ".root --certificate=other").ended(0);
    apex("user add watcher --role=monitor --certificate=watcher").ended(0);
    apex("user secret watcher").ended(0);
    awaitEndpoint("cert:watcher", "no");

    apex("user remove watcher").ended(64).said(GAINS);
    apex("user secret watcher --keep-newest").ended(64).said(GAINS);
    refused("cert:client", "auth/user/delete", "{'name':'root'}", GAINS);
    refused("cert:client", "auth/user/changepw", ROOT, GAINS);
    refused("cert:client", "auth/enable", "{}", "apex user revoke default admin");
    expect(
        """
                      binary redis http etcd
        anonymous     no     no    no   no
        cert:client   yes    yes   yes  yes
        cert:watcher  no     no    no   no
        """);

    apex("user secret anna --certificate=client").ended(0);
    apex("user revoke default admin").ended(0);
    apex("user remove watcher").ended(0);
    awaitEndpoint("cert:unknown", "no");
    call("cert:client", "auth/enable", "{}");
    apex("user grant default reader").ended(64).said(BYPASS);
    expect(
        """
                      binary redis http etcd
        anonymous     no     no    no   no
        cert:client   yes    yes   yes  yes
        cert:watcher  no     no    no   no
        """);

    apex("user add limited --role=monitor --certificate=root").ended(0);
    apex("user remove limited").ended(64).said("would log in as the user 'etcd");
  }

  @Test
  void nodeAsInTheFilesOfDeploy() throws Exception {
    String options = secure() + " --initial-users=client:admin,watcher:monitor";
    // The first start ends after it has formatted the directory, and before it stores the users.
    refusesToStart(nodeLine(options + " --pid-file=@/tls/ca.pem/pid"), "--pid-file");
    assertTrue(SuperblockPaths.peek(directory.resolve("data")).isPresent());
    startNode(options + " --etcd-port=" + port(etcd));
    Deployment.await(() -> apex("user list").says("certificate watcher"));
    awaitEndpoint("cert:other", "no");
    fill("cert:client");
    String table =
        """
                      binary redis http etcd
        anonymous     no     no    no   no
        cert:client   yes    yes   yes  yes
        cert:watcher  no     no    no   no
        cert:other    no     no    no   no
        """;
    expect(table);
    apex("user remove watcher").ended(0);
    expect(table);

    stopAll();
    startNode(options + " --etcd-port=" + port(etcd));
    assertFalse(apex("user list").ended(0).says("watcher"));
  }

  @Test
  void formattedAndRestoredClustersGetTheirInitialUsers() throws Exception {
    String secure = secure();
    startNode(secure);
    apex("backup @/open.backup").ended(0);
    for (String creation : List.of("format", "restore @/open.backup")) {
      stopAll();
      Files.move(directory.resolve("data"), directory.resolve("old" + creation.length()));
      run(creation + " --cluster=5eed --id=1 @/data").ended(0);
      startNode(secure + " --initial-users=watcher:admin");
      Deployment.await(() -> apex("user list").says("certificate watcher"));
    }
  }

  /** Runs {@link #main} in a network namespace whose loopback device has a second address. */
  @Test
  void callersFromBeyondLoopback() throws Exception {
    assumeTrue(Subprocess.run(List.of("unshare", "-n", "true")).succeeded(), "no root");
    String script = "ip link set lo up && ip address add " + OUTSIDE + " dev lo && exec \"$@\"";
    List<String> line = new ArrayList<>(List.of("unshare", "-n", "sh", "-c", script, "sh"));
    line.add(Subprocess.JAVA);
    line.add("-Dapex.nodeOptions=" + System.getProperty("apex.nodeOptions", ""));
    line.addAll(List.of("-cp", System.getProperty("java.class.path"), getClass().getName()));
    line.add(directory.toString());
    Subprocess run = Subprocess.run(line);
    assertTrue(run.succeeded(), run.output());
  }

  static void main(String[] arguments) throws Exception {
    AccessMatrixTest test = new AccessMatrixTest();
    test.directory = Path.of(arguments[0]);
    try {
      test.callFromOutside();
    } finally {
      test.stopAll();
    }
  }

  private void callFromOutside() throws Exception {
    startAsEtcd(
        "--listen-client-urls=http://0.0.0.0:%s --listen-peer-urls=http://0.0.0.0:%s"
            .formatted(port(etcd), port(node)));
    call("anonymous", "kv/put", "{'key':'aw==','value':'" + Caller.ENCODED + "'}");
    keyspace = keyspaceId();
    dialledHost = OUTSIDE;
    expect( // the client URLs keep etcd's rule
        """
                   binary redis etcd
        anonymous  no     no    yes
        """);

    stopAll();
    Files.move(directory.resolve("data"), directory.resolve("member"));
    dialledHost = LOOPBACK;
    String options =
        secure().replaceAll("--secure | --tls-client-ca=\\S+", "")
            + " --peer-tls=require --bind=0.0.0.0 --etcd-port="
            + port(etcd);
    startNode(options);
    fill("anonymous");
    addUser("anna --role=admin");
    dialledHost = OUTSIDE;
    awaitEndpoint("token:anna", "yes");
    expect(
        """
                    binary redis http etcd
        anonymous   no     no    no   no
        token:anna  yes    yes   yes  yes
        """);

    stopAll();
    startNode(options + " --allow-plain-text");
    expect(
        """
                   binary redis http etcd
        anonymous  yes    yes   yes  yes
        """);
  }

  @Test
  void separateEndpointOfNodesWithoutTls() throws Exception {
    startNode("");
    String endpoint = "etcd --servers=" + node + " --port=" + port(etcd);
    refusesToStart(endpoint + " " + serverFiles(), "the nodes admit clients without one");
    SpawnedNode anonymous = start(endpoint);
    fill("anonymous");
    addRoot("anonymous");
    refused("anonymous", "auth/enable", "{}", "would lock out this endpoint");

    anonymous.kill();
    addUser("anna --role=admin");
    start(endpoint + " --token-file=@/anna");
    call("anonymous", "auth/enable", "{}");
    expect(
        """
                   binary redis http etcd
        anonymous  no     yes   yes  no
        root       yes    yes   yes  yes
        """);
  }

  @Test
  void separateEndpointOfNodesWithClientCertificates() throws Exception {
    startNode(secure());
    String endpoint = "etcd --servers=%s --port=%s %s".formatted(node, port(etcd), admin);
    refusesToStart(endpoint, "the nodes demand client certificates");
    SpawnedNode strict = start(endpoint + " " + serverFiles());
    fill("cert:client");
    expect(
        """
                     binary redis http etcd
        anonymous    no     no    no   no
        cert:client  yes    yes   yes  yes
        """);

    strict.kill();
    addUser("anna --role=admin");
    apex("user revoke default admin").ended(0);
    etcdScheme = "http://";
    start(endpoint);
    addRoot("token:anna");
    call("token:anna", "auth/enable", "{}");
    expect(
        """
                     binary redis http etcd
        anonymous    no     no    no   no
        cert:client  no     no    no   no
        token:anna   yes    yes   yes  yes
        """);
  }

  @Test
  void upWithEtcd() throws Exception {
    String up = "up --dir=@/up --memory=256m --timeout=240 --http=off";
    try {
      run(up + " --ports=" + port(node) + " --etcd-port=" + port(etcd)).ended(0);
      fill("anonymous");
      addRoot("anonymous");
      call("anonymous", "auth/enable", "{}");
      run("down --dir=@/up").ended(0);
      run(up + " --cross-partition-transactions").ended(0);
      run("up --dir=@/up --timeout=240 --add --port=" + Ports.someFree(1)).ended(0);
      expect(
          """
                     binary redis etcd
          anonymous  no     yes   no
          root       yes    yes   yes
          """);
    } finally {
      run("down --dir=@/up --timeout=1");
    }
  }

  @Test
  void asEtcdWithoutTls() throws Exception {
    startAsEtcd("");
    fill("anonymous");
    expect(
        """
                   binary redis etcd
        anonymous  yes    yes   yes
        """);

    addRoot("anonymous");
    call("anonymous", "auth/enable", "{}");
    expect(
        """
                   binary redis etcd
        anonymous  no     no    no
        root       yes    yes   yes
        """);
  }

  @Test
  void asEtcdWithClientCertificatesAndAPlainPeerUrl() throws Exception {
    etcdScheme = "https://";
    String files =
        "--cert-file=@/tls/node.pem --key-file=@/tls/node-key.pem --trusted-ca-file=@/tls/ca.pem";
    startAsEtcd(files);
    call("cert:client", "kv/put", "{'key':'aw==','value':'" + Caller.ENCODED + "'}");
    keyspace = keyspaceId();
    apex("backup @/backup").ended(64);
    expect(
        """
                     binary redis etcd
        anonymous    no     no    no
        cert:client  no     no    yes
        """);

    stopAll();
    startAsEtcd(files + " --client-cert-auth");
    addRoot("cert:client");
    call("cert:client", "auth/enable", "{}");
    expect(
        """
                          binary redis etcd
        anonymous         no     no    no
        root              no     no    no
        cert:client+root  no     no    yes
        """);
  }

  @Test
  void embeddedWithClientCertificates() throws Exception {
    secure();
    CertFolder tls = new CertFolder(directory.resolve("tls"));
    try (ApexNode embedded =
        ApexNode.builder(directory.resolve("data"))
            .address(node)
            .members(node)
            .tls(tls.clusterKey(), tls.certificate("node"), tls.key("node"), tls.certificate("ca"))
            .start()) {
      embedded.client().put("k", Caller.VALUE);
      apex("user add watcher --role=monitor --certificate=watcher").ended(0);
      apex("user remove watcher").ended(64).said(GAINS);
      expect(
          """
                        binary redis
          anonymous     no     no
          cert:client   yes    yes
          cert:watcher  no     no
          """);
    }
  }

  @Test
  void nothingServesPlainTextBeyondLoopback() throws Exception {
    String remedy = "--allow-plain-text";
    refusesToStart(
        "node --bootstrap --id=1 --data-dir=@/data --bind=0.0.0.0 --port=" + port(node), remedy);
    refusesToStart("etcd --bind=0.0.0.0 --servers=" + node, remedy);
    var embedded =
        ApexNode.builder(directory.resolve("data")).address(node).members(node).bind("0.0.0.0");
    String refusal = assertThrows(RuntimeException.class, embedded::start).toString();
    assertTrue(refusal.contains("allowPlainText"), refusal);
    assertFalse(Files.exists(directory.resolve("data")));
  }

  /** The options of a node that demands certificates. Callers and commands use TLS from now on. */
  private String secure() {
    nodeScheme = "https://";
    etcdScheme = "https://";
    admin = "--cluster-key=@/tls/cluster-key";
    return "--secure " + admin + " " + serverFiles();
  }

  private static String serverFiles() {
    return "--tls-cert=@/tls/node.pem --tls-key=@/tls/node-key.pem --tls-client-ca=@/tls/ca.pem";
  }

  private void startNode(String options) throws Exception {
    start(nodeLine(options));
    Deployment.await(() -> apex("status").exitCode() == 0);
  }

  private String nodeLine(String options) {
    return "node --bootstrap --id=1 --data-dir=@/data --port=%s --http=%s %s"
        .formatted(port(node), port(http), options);
  }

  private void startAsEtcd(String flags) throws Exception {
    start(
        ("as-etcd --data-dir=@/data --listen-client-urls=%1$s --advertise-client-urls=%1$s"
                + " --listen-peer-urls=%2$s --initial-advertise-peer-urls=%2$s"
                + " --initial-cluster=default=%2$s --bcrypt-cost=4 %3$s")
            .formatted(etcdScheme + etcd, nodeScheme + node, flags));
  }

  /** Waits for the process's endpoint, if it has one. */
  private SpawnedNode start(String line) throws Exception {
    SpawnedNode process = spawn(line);
    Deployment.await(
        () -> {
          assertTrue(process.isAlive(), process.errors());
          return !line.contains("etcd") || process.output().contains("serves the keyspace");
        });
    return process;
  }

  private void refusesToStart(String line, String reason) throws Exception {
    SpawnedNode process = spawn(line);
    new ApexRun(process.awaitExit(), "", process.errors()).ended(64).said(reason);
  }

  private SpawnedNode spawn(String line) throws IOException {
    List<String> small = List.of("APEX_NODE_MEMORY=256m", "APEX_NODE_SEGMENT_BYTES=4m");
    processes.add(
        SpawnedNode.startWithVariables(small, directory, NodeStarter.classOptions(), words(line)));
    return processes.getLast();
  }

  /** Stores the key in the default keyspace and in the endpoint's. */
  private void fill(String caller) throws IOException {
    run("cli --servers=%s %s PUT k %s".formatted(node, admin, Caller.VALUE)).ended(0);
    call(caller, "kv/put", "{'key':'aw==','value':'" + Caller.ENCODED + "'}");
    keyspace = keyspaceId();
  }

  /** It has the credentials of the last command. */
  private int keyspaceId() {
    return HistoryCatalog.ask(List.of(node)).require("etcd").id();
  }

  private void addUser(String arguments) throws IOException {
    String name = arguments.replaceFirst(" .*", "");
    String token = apex("user add " + arguments).ended(0).out().strip();
    Files.writeString(directory.resolve(name), token);
    tokens.put(name, token);
  }

  private void addRoot(String caller) throws IOException {
    call(caller, "auth/user/add", ROOT);
    call(caller, "auth/user/grant", "{'user':'root','role':'root'}");
  }

  private void call(String caller, String path, String json) throws IOException {
    String answer = caller(caller).etcd(etcdScheme + etcd, path, json);
    assertTrue(answer.startsWith("HTTP/1.1 200"), answer);
  }

  private void refused(String caller, String path, String json, String reason) throws IOException {
    String answer = caller(caller).etcd(etcdScheme + etcd, path, json);
    assertTrue(answer.replace("\\u0027", "'").contains(reason), answer);
  }

  private void expect(String table) throws IOException {
    List<List<String>> rows = table.lines().map(this::words).toList();
    List<List<String>> seen = new ArrayList<>(List.of(rows.getFirst()));
    for (List<String> row : rows.subList(1, rows.size())) {
      List<String> answers = new ArrayList<>(List.of(row.getFirst()));
      for (String protocol : rows.getFirst()) {
        answers.add(caller(row.getFirst()).reads(protocol, url(protocol), keyspace));
      }
      seen.add(answers);
    }
    assertEquals(rows, seen);
  }

  /** An endpoint polls for the changes that commands make. */
  private void awaitEndpoint(String caller, String answer) throws Exception {
    Deployment.await(() -> caller(caller).reads("etcd", url("etcd"), keyspace).equals(answer));
  }

  private String url(String protocol) {
    String url =
        switch (protocol) {
          case "etcd" -> etcdScheme + etcd;
          case "http" -> nodeScheme + http;
          default -> nodeScheme + node;
        };
    return url.replace(LOOPBACK, dialledHost);
  }

  private Caller caller(String kind) {
    CertFolder tls = new CertFolder(directory.resolve("tls"));
    String name = kind.replaceAll(".*:|\\+.*", "");
    NodeDialer dialer =
        kind.startsWith("cert:")
            ? NodeDialer.of(
                new ClientTlsFiles(
                        "--", tls.certificate("ca"), tls.certificate(name), tls.key(name))
                    .context())
            : tls.dialer();
    if (kind.endsWith("root")) {
      return new Caller(dialer, "root", "pw");
    }
    return new Caller(
        dialer, "", kind.startsWith("token:") ? Objects.requireNonNull(tokens.get(name)) : "");
  }

  /** Runs a command on the cluster, as an admin. */
  private ApexRun apex(String line) {
    return run(line + " --servers=" + node + " " + admin);
  }

  private ApexRun run(String line) {
    return ApexRun.of(words(line));
  }

  /** "@" is the test's directory. */
  private List<String> words(String line) {
    return Stream.of(line.strip().split(" +", -1))
        .map(word -> word.replace("@", directory.toString()).replace("''", ""))
        .toList();
  }

  private static String port(String address) {
    return address.replaceFirst(".*:", "");
  }
}
