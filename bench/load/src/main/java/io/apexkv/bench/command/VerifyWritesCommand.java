package io.apexkv.bench.command;

import io.apexkv.bench.ApexTarget;
import io.apexkv.bench.BenchRun;
import io.apexkv.bench.LoadProtocol;
import io.apexkv.bench.ServerAddress;
import io.apexkv.bench.load.AcknowledgedWrites;
import io.apexkv.bench.load.ReadBack;
import io.apexkv.console.command.AddressConverter;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex bench verify}: whether a cluster still has what it acknowledged. */
@Command(
    name = "verify",
    description = {
      "Reads every key that 'apex bench --verify' wrote to a running cluster, and fails if one is"
          + " older than its last acknowledged write. Run it after a crash of the cluster.",
    },
    exitCodeList = {
      "0:Nothing is lost.",
      "1:An acknowledged write is lost, or the keys could not be read.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex bench put-64 --verify --servers 127.0.0.1:7001",
      "  ./apex kill all && ./apex up",
      "  ./apex bench verify --servers 127.0.0.1:7001"
    })
final class VerifyWritesCommand extends ApexCommand {

  private static final String FILE_NAME = "acknowledged-writes";

  @Option(
      names = "--servers",
      split = ",",
      required = true,
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description = "The cluster that the load wrote to.")
  private List<String> servers = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    servers.forEach(ServerAddress::resolve);
    Path file = ServerDirectory.defaultPath().resolve(FILE_NAME);
    if (!Files.exists(file)) {
      throw new UserMistake(
          "there is no file '" + file + "': no load with --verify wrote to a running cluster yet.",
          "Run one first: ./apex bench put-64 --verify --servers " + String.join(",", servers));
    }
    AcknowledgedWrites writes = AcknowledgedWrites.read(file);
    Screen screen = Screen.of(spec);
    ReadBack read;
    try (ProgressLine progress = new ProgressLine(screen)) {
      read =
          BenchRun.readBack(
              () -> ApexTarget.await(servers, null, LoadProtocol.BINARY, writes),
              writes.reads(),
              new BenchCommand.Said(progress));
    }
    screen.say(screen.paint(read.isClean() ? Style.GOOD : Style.BAD, read.words()));
    return read.isClean() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  /** Where a load on a running cluster saves what was acknowledged. */
  static Path file(LoadOptions options) throws IOException {
    return options.directory().resolve(FILE_NAME);
  }
}
