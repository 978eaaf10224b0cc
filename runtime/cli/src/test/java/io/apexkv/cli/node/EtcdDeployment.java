package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Processes of {@code as-etcd}, operated through the JSON form of etcdctl's calls. */
final class EtcdDeployment extends Deployment {

  /** What the calls authenticate with; empty before a login. */
  String token = "";

  EtcdDeployment(Path root) {
    super(
        root, new Vocabulary("--listen-peer-urls", "--initial-cluster has", "etcdctl member add"));
  }

  @Override
  void start(Instance instance) throws Exception {
    spawn(
        instance,
        List.of(
            "as-etcd",
            "--election-timeout=" + ELECTION_TIMEOUT_MILLIS,
            "--name=" + instance.directory.getFileName(),
            "--data-dir=" + instance.directory,
            "--listen-client-urls=http://" + instance.http,
            "--advertise-client-urls=http://" + instance.http,
            "--listen-peer-urls=http://" + instance.address,
            "--initial-advertise-peer-urls=http://" + instance.address,
            "--initial-cluster-state=" + (founders.contains(instance) ? "new" : "existing"),
            members.stream()
                .map(one -> one.directory.getFileName() + "=http://" + one.address)
                .collect(Collectors.joining(",", "--initial-cluster=", ""))));
  }

  @Override
  boolean isReady(Instance instance) throws InterruptedException {
    return HttpText.of("http://" + instance.http + "/readyz", "").startsWith("200 ");
  }

  @Override
  void admit(Instance instance) throws Exception {
    call(
        members.getFirst(),
        "cluster/member/add",
        "{'peerURLs':['http://" + instance.address + "']}");
  }

  @Override
  void remove(Instance instance) throws Exception {
    Matcher member =
        Pattern.compile("\"ID\":\"(\\d+)\",\"name\":\"" + instance.directory.getFileName() + "\"")
            .matcher(call(members.getFirst(), "cluster/member/list", "{}"));
    assertTrue(member.find());
    call(members.getFirst(), "cluster/member/remove", "{'ID':'" + member.group(1) + "'}");
  }

  @Override
  void declareLost(Instance instance) throws Exception {
    remove(instance);
  }

  @Override
  void restore() throws Exception {
    Path file = Files.createTempFile(root, "snapshot", ".db");
    Matcher blobs =
        Pattern.compile("\"blob\":\"([^\"]+)")
            .matcher(call(members.getFirst(), "maintenance/snapshot", "{}"));
    while (blobs.find()) {
      Files.write(file, Base64.getDecoder().decode(blobs.group(1)), StandardOpenOption.APPEND);
    }
    renew(3);
    startAll(members);
    apex("keyspace", "drop", "etcd", "--yes").ended(0);
    apex("import", file.toString(), "--keyspace=etcd").ended(0);
    for (Instance member : members) { // each endpoint polls for the new keyspace
      await(
          () ->
              HttpText.of("http://" + member.http + "/v3/maintenance/status", "{}")
                  .startsWith("200 "));
    }
  }

  @Override
  void put(Instance through, String key, String value) throws Exception {
    call(through, "kv/put", "{'key':'%s','value':'%s'}".formatted(base64(key), base64(value)));
  }

  @Override
  void delete(Instance through, String key) throws Exception {
    call(through, "kv/deleterange", request(key));
  }

  @Override
  Map<String, String> read(Instance through, Set<String> keys) throws Exception {
    return Pattern.compile("\"key\":\"([^\"]+)[^}]*\"value\":\"([^\"]+)")
        .matcher(call(through, "kv/range", "{'key':'AA==','range_end':'AA=='}"))
        .results()
        .collect(Collectors.toMap(pair -> decode(pair.group(1)), pair -> decode(pair.group(2))));
  }

  void logIn(String user, String password) throws Exception {
    String login = "{'name':'%s','password':'%s'}".formatted(user, password);
    token =
        call(members.getFirst(), "auth/authenticate", login)
            .replaceFirst(".*\"token\":\"([^\"]+).*", "$1");
  }

  private static String decode(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }

  private static String request(String key) {
    return "{'key':'" + base64(key) + "'}";
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Repeats a call while the member is unavailable. */
  String call(Instance member, String path, String json) throws Exception {
    String[] response = {""};
    await(
        () -> {
          response[0] =
              HttpText.of("http://" + member.http + "/v3/" + path, json.replace('\'', '"'), token);
          return !response[0].startsWith("503 ");
        });
    assertTrue(response[0].startsWith("200 "), path + ": " + response[0]);
    return response[0];
  }
}
