package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class AddressArgumentsTest {
  private final CommandLine apex = Main.commandLine();

  private CommandSpec parse(String line) {
    String[] arguments = AddressArguments.arranged(apex, line.strip().split(" +", -1));
    return apex.parseArgs(arguments).asCommandLineList().getLast().getCommandSpec();
  }

  @Test
  void everyCommandTakesAddressesInEveryWay() {
    List<CommandSpec> commands =
        OptionValuesTest.commands(apex)
            .map(CommandLine::getCommandSpec)
            .filter(command -> command.optionsMap().containsKey("--servers"))
            .toList();
    assertTrue(commands.size() > 25, commands::toString);
    for (CommandSpec command : commands) {
      String name = command.qualifiedName().substring("apex ".length());
      String operands =
          command.positionalParameters().stream()
              .map(
                  operand ->
                      operand.type().isEnum()
                          ? operand.type().getEnumConstants()[0].toString()
                          : "1")
              .collect(Collectors.joining(" "));
      for (String form :
          List.of(
              "NAME --servers a:1,[::1]:2 OPERANDS",
              "NAME OPERANDS --servers=a:1 --servers tcp://[::1]:2",
              "NAME a:1 [::1]:2 OPERANDS",
              "NAME a:1,[::1]:2 OPERANDS",
              "NAME redis://a:1/0 http://[::1]:2/ OPERANDS",
              "--servers a:1,[::1]:2 NAME OPERANDS",
              "--endpoints=http://a:1,http://[::1]:2 NAME OPERANDS")) {
        // --help excuses the required options.
        String line = form.replace("NAME", name).replace("OPERANDS", operands) + " --help";
        assertEquals(
            List.of("a:1", "[::1]:2"), parse(line).findOption("--servers").getValue(), line);
      }
    }
  }

  @Test
  void keysAndFilesThatLookLikeAddressesKeepTheirMeaning() {
    for (String line :
        List.of(
            "explain user:1",
            "explain user:1 --keyspace carts",
            "explain key user:1",
            "export --prefix user:1 out",
            "backup monday:12",
            "import redis://a:6379 --timeout 5",
            "role grant r read user:1",
            "cli PUT a:1 --endpoints b:2",
            "inspect a:1",
            "export -- a:1")) {
      assertEquals(line, String.join(" ", AddressArguments.arranged(apex, line.split(" ", -1))));
    }
  }

  @Test
  void otherFormsGetAdvice(@TempDir Path empty) {
    Map.of(
            "ring -h localhost", "--servers HOST:PORT",
            "status --host localhost", "--servers HOST:PORT",
            "backup file localhost:1", "--servers HOST:PORT",
            "explain localhost:1", "write --servers localhost:1",
            "down --servers localhost:1", "only on this machine",
            "status rediss://localhost:1", "--cacert for TLS",
            "status redis://me:secret@localhost:1", "can't contain a login")
        .forEach(
            (line, advice) -> assertFalse(ApexRun.on(empty, line).said(advice).says("secret")));
  }
}
