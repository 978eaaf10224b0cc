package io.apexkv.bench.rivals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** Base class of compared systems that run as one process with one port. */
abstract class SingleNodeRival extends ProgramRival {

  /** Builds the command line that starts the process. */
  interface CommandBuilder {
    List<String> command(int port, Path directory);
  }

  private final Server server;
  private final int port;

  /**
   * Starts the process, and waits until it listens.
   *
   * @param process its display name
   */
  SingleNodeRival(Path parent, String name, String process, CommandBuilder start)
      throws IOException {
    super(parent, name);
    port = Programs.freePorts(1).getFirst();
    try {
      server = new Server(process, programs.start(start.command(port, programs.directory())).pid());
      programs.awaitPort(port);
    } catch (IOException failed) {
      throw programs.giveUp(failed);
    }
  }

  @Override
  public final InetSocketAddress address(int index) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Override
  public final List<Server> servers() {
    return List.of(server);
  }
}
