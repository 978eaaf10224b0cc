package io.apexkv.bench.rivals;

import io.apexkv.bench.load.ApexWire;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Wire;
import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Three processes that only forward and sync the bytes of PUTs: what replication itself costs. */
public final class ReplicationFloor extends ProgramRival {

  private static final String NAME = "floor";

  private final List<Server> servers = new ArrayList<>();
  private final int port;

  private ReplicationFloor(Path parent, Collection<Load> loads) throws IOException {
    super(parent, NAME);
    try {
      int[] valueBytes = loads.stream().mapToInt(Load::valueBytes).distinct().toArray();
      if (valueBytes.length > 1) {
        throw new IOException("it needs the same --value-bytes for all loads");
      }
      int first = start("follower", "io.apexkv.bench.FloorReplica");
      int second = start("follower", "io.apexkv.bench.FloorReplica");
      port = start("leader", "io.apexkv.bench.EchoServer", valueBytes[0], first, second);
    } catch (IOException failed) {
      throw programs.giveUp(failed);
    }
  }

  public static Kind kind(Collection<Load> loads) {
    return new Kind(
        NAME,
        "three JVMs that only forward and sync requests",
        "synced on 2 of 3 nodes; no store, reads are echoed",
        null,
        parent -> new ReplicationFloor(parent, loads));
  }

  /** Returns the port that the new process prints. */
  private int start(String role, String main, int... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(Subprocess.JAVA, "-XX:+UseSerialGC"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main));
    for (int argument : arguments) {
      command.add(Integer.toString(argument));
    }
    Process process = programs.startPiped(command);
    servers.addFirst(new Server(role, process.pid()));
    String line = process.inputReader().readLine();
    if (line == null) {
      throw new IOException("its " + role + " exited at its start");
    }
    return Integer.parseInt(line);
  }

  @Override
  public boolean needsJitWarmUp() {
    return true;
  }

  @Override
  public InetSocketAddress address(int index) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Override
  public Wire wire(Load load) {
    return new ApexWire(load, false, false);
  }

  @Override
  public List<Server> servers() {
    return servers;
  }
}
