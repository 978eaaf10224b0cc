package io.apexkv.bench.rivals;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Wire;
import io.apexkv.cli.Main;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** ApexKV's etcd endpoint as a benchmark target, started as by {@code ./apex etcd}. */
public final class ApexEtcdEndpoint extends ProgramRival {

  private final int port;
  private final long pid;

  /** Starts an endpoint in front of these nodes, and waits until it listens. */
  public ApexEtcdEndpoint(Path parent, List<String> servers) throws IOException {
    super(parent, "endpoint");
    try {
      port = Programs.freePorts(1).getFirst();
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(
          List.of(System.getProperty("apex.etcdOptions", "-XX:+UseSerialGC").split(" ", -1)));
      command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
      command.addAll(List.of("etcd", "--servers", String.join(",", servers), "--port", "" + port));
      pid = programs.start(command).pid();
      programs.awaitPort(port);
    } catch (IOException failed) {
      throw programs.giveUp(failed);
    }
  }

  @Override
  public InetSocketAddress address(int index) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Override
  public Wire wire(Load load) {
    return new EtcdWire(load, "127.0.0.1:" + port);
  }

  @Override
  public List<Server> servers() {
    return List.of(new Server("endpoint", pid));
  }
}
