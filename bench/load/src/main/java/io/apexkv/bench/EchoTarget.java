package io.apexkv.bench;

import io.apexkv.bench.load.ApexWire;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.load.Wire;
import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** An {@link EchoServer} in a process of its own, which exits when its standard input is closed. */
final class EchoTarget implements Target, AutoCloseable {

  /** Enough for the buffers of the most connections that a load may have. */
  private static final int DIRECT_MEMORY_MEGABYTES = 2048;

  private final int valueBytes;
  private final Process process;
  private final InetSocketAddress address;

  EchoTarget(int valueBytes) throws IOException {
    this(valueBytes, DIRECT_MEMORY_MEGABYTES);
  }

  /** For tests: with less memory for connections. */
  EchoTarget(int valueBytes, int directMemoryMegabytes) throws IOException {
    this.valueBytes = valueBytes;
    List<String> command =
        new ArrayList<>(List.of(Subprocess.JAVA, "-XX:+UseSerialGC", "-Xms64m", "-Xmx64m"));
    command.add("-XX:MaxDirectMemorySize=" + directMemoryMegabytes + "m");
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(EchoServer.class.getName(), Integer.toString(valueBytes)));
    process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String line = process.inputReader().readLine();
    if (line == null) {
      throw new IOException("the echo server exited at its start");
    }
    int port = Integer.parseInt(line);
    address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Length of the values in its answers. */
  int valueBytes() {
    return valueBytes;
  }

  @Override
  public InetSocketAddress address(int index) {
    return address;
  }

  @Override
  public Wire wire(Load load) {
    return new ApexWire(load, false, false);
  }

  @Override
  public List<Server> servers() {
    return List.of(new Server("echo", process.pid()));
  }

  @Override
  public void close() throws IOException {
    process.destroy();
    process.onExit().join();
  }
}
