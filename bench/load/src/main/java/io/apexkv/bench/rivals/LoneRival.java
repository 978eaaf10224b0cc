package io.apexkv.bench.rivals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** Another system that is one process with one port. */
abstract class LoneRival extends ProgramRival {

  /** Makes the command that starts it. */
  interface Start {
    List<String> command(int port, Path directory);
  }

  private final Server server;
  private final int port;

  /**
   * Starts it, and waits until it listens.
   *
   * @param process its name for a person
   */
  LoneRival(Path parent, String name, String process, Start start) throws IOException {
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
