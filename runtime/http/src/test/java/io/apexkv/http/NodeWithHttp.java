package io.apexkv.http;

import io.apexkv.server.node.KeyValueClient;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Node 1 of a cluster, in this process. {@code start} runs no other node. */
record NodeWithHttp(RunningNode running, ServedNode served, HttpFront front)
    implements AutoCloseable {

  static final HttpSettings SETTINGS =
      new HttpSettings(new HttpPort(HttpPort.Rule.FIXED, 0), List.of("kv.example"), false);

  static NodeWithHttp start(Path directory, int members) throws Exception {
    return start(directory, members, 1);
  }

  static NodeWithHttp start(Path directory, int members, int groups) throws Exception {
    NodeSettings settings =
        RunningNode.formatted(directory, 1, RunningNode.members(members), groups);
    RunningNode running = RunningNode.start(settings);
    if (members == 1) {
      try (KeyValueClient client = KeyValueClient.await(settings.port())) {
        client.put("first", "by the binary protocol");
      }
    }
    return around(running, settings);
  }

  static NodeWithHttp around(RunningNode running, NodeSettings settings) throws IOException {
    ServedNode served =
        new ServedNode(
            settings, RunningNode.CLUSTER, running.node.meters(), running.node.logins(), List::of);
    return new NodeWithHttp(running, served, HttpFront.open(SETTINGS, served));
  }

  RawAnswer raw(String request) throws IOException {
    return RawAnswer.to(front.port(), request);
  }

  RawAnswer ask(String methodAndPath, String... headers) throws IOException {
    return raw(head(methodAndPath, headers) + "\r\n");
  }

  RawAnswer put(String key, String value, String... headers) throws IOException {
    return raw(
        head("PUT /v1/kv/" + key, headers)
            + "Content-Length: "
            + value.length()
            + "\r\n\r\n"
            + value);
  }

  static String head(String methodAndPath, String... headers) {
    return methodAndPath
        + " HTTP/1.1\r\nHost: localhost\r\n"
        + Arrays.stream(headers).map(header -> header + "\r\n").collect(Collectors.joining());
  }

  @Override
  public void close() throws Exception {
    front.close();
    running.close();
  }
}
