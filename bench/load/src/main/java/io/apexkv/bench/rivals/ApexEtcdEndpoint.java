package io.apexkv.bench.rivals;

import io.apexkv.cli.process.LocalEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** ApexKV's etcd endpoint as a benchmark target, started as by {@code ./apex etcd}. */
public final class ApexEtcdEndpoint extends SingleNodeRival {

  /** Starts an endpoint in front of these nodes, and waits until it listens. */
  public ApexEtcdEndpoint(Path parent, List<String> servers) throws IOException {
    super(
        parent,
        "endpoint",
        "endpoint",
        (load, port) -> new EtcdWire(load, "127.0.0.1:" + port),
        (port, _) -> {
          List<String> command = new ArrayList<>(LocalEtcd.program());
          command.addAll(List.of("--servers", String.join(",", servers), "--port", "" + port));
          return command;
        });
  }
}
