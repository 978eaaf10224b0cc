package io.apexkv.cli.status;

import io.apexkv.cli.process.DirOption;
import io.apexkv.console.command.AddressConverter;
import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --servers}, which defaults to the local cluster. */
public final class ServersOption {

  @Option(
      names = "--servers",
      split = ",",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description =
          "Nodes of the cluster, separated by commas; one reachable node is enough."
              + " Default: the local cluster.")
  private List<String> servers = List.of();

  /** Empty for the local cluster. */
  public List<String> given() {
    return servers;
  }

  /**
   * Finds the nodes that answer.
   *
   * @throws UserMistake if none does
   */
  public Reachable reach(DirOption dir) throws IOException {
    return servers.isEmpty() ? Reachable.local(dir, "with --servers") : Reachable.at(servers);
  }
}
