package io.apexkv.cli.tls;

import io.apexkv.admin.tls.Certificates;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex certs}: creates all keys and certificates that a secure cluster needs. */
@Command(
    name = "certs",
    description = {
      "Creates the keys and certificates of a secure cluster, or renews them.",
      "The first run creates a certificate authority (CA), a cluster key and a client"
          + " certificate in DIR. The CA and cluster key are never replaced. Keep ca-key.pem"
          + " off the nodes: it can issue client certificates. See docs/guides/tls.md."
    },
    sortOptions = false,
    exitCodeList = {ExitCodes.OK_TEXT, ExitCodes.FAILED_TEXT, ExitCodes.WRONG_USE_TEXT},
    footer = {
      "  ./apex certs tls --hosts 10.0.0.1,10.0.0.2,10.0.0.3",
      "  ./apex certs tls --client billing --days 90"
    })
public final class CertsCommand extends ApexCommand {

  @Parameters(paramLabel = "DIR", description = "The folder for the files.")
  private Path directory;

  @Option(
      names = "--hosts",
      split = ",",
      paramLabel = "HOST",
      description =
          "Creates node.pem for these names and IP addresses: those in --peers, and all"
              + " that clients dial.")
  private List<String> hosts = List.of();

  @Option(
      names = "--client",
      paramLabel = "NAME",
      description = "Creates NAME.pem for a client. Can be given several times.")
  private List<String> clients = List.of();

  @Option(
      names = "--days",
      paramLabel = "N",
      defaultValue = "365",
      description = "Validity period of the certificates. Default: ${DEFAULT-VALUE}.")
  private int days;

  @Override
  public Integer call() throws IOException {
    requireValid();
    CertFolder folder = new CertFolder(directory);
    boolean isNew = !folder.has(CertFolder.CA);
    if (!hosts.isEmpty()) {
      printIssued(folder, CertFolder.NODE, "for each node", folder.issueNode(hosts, days));
    }
    for (String name : isNew && clients.isEmpty() ? List.of(CertFolder.CLIENT) : clients) {
      printIssued(folder, name, "for a client", folder.issueClient(name, days));
    }
    if (isNew) {
      say(folder.certificate(CertFolder.CA), "for all nodes and clients");
      say(folder.key(CertFolder.CA), "for nobody; it signs further certificates");
      if (folder.createClusterKey()) {
        say(folder.clusterKey(), "for each node; secret");
      }
    }
    return ExitCodes.OK;
  }

  private void requireValid() {
    OptionRange.require("--days", days, 1, CertFolder.MAX_DAYS);
    if (hosts.isEmpty() && clients.isEmpty()) {
      throw new UserMistake(
          "Missing required option: give --hosts or --client.",
          "For a new cluster: ./apex certs tls --hosts 10.0.0.1,10.0.0.2,10.0.0.3");
    }
    for (String host : hosts) {
      if (!Certificates.isHost(host)) {
        throw new UserMistake(
            "--hosts has '" + host + "', expected a name or an IP address.",
            "Leave out ports and brackets, for example --hosts kv1.example.com,10.0.0.1,::1");
      }
    }
    for (String name : clients) {
      String lower = name.toLowerCase(Locale.ROOT);
      if (!lower.matches("[a-z0-9][\\w.@-]{0,63}") || lower.matches("ca|node|.*-key")) {
        throw new UserMistake(
            "--client is '" + name + "', expected up to 64 letters, digits and . _ - @.",
            "Choose a name that is not ca or node, and does not end with -key.");
      }
    }
  }

  private void printIssued(CertFolder folder, String name, String purpose, Instant until) {
    say(
        folder.certificate(name),
        purpose + "; until " + LocalDate.ofInstant(until, ZoneOffset.UTC));
    say(folder.key(name), "its key; secret");
  }

  private void say(Path file, String purpose) {
    Screen.of(spec).say("%-22s  %s".formatted(file, purpose));
  }
}
