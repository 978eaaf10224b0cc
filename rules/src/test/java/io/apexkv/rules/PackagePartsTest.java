package io.apexkv.rules;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the parts of the large subsystems may use. {@link PackageDirection} only forbids cycles. */
@Tag("check")
class PackagePartsTest {

  private static final String ROOT = "io.apexkv.";

  @Test
  void diskAccessKnowsNoFileFormat() {
    usesOnly("kernel.store.io");
  }

  @Test
  void theSuperblockDoesNotReadTheLog() {
    usesOnly("kernel.store.superblock", "kernel.map", "kernel.store.io");
  }

  @Test
  void theCodecInterfaceKnowsNoProtocol() {
    usesOnly("server.protocol.codec", "server.access");
  }

  @Test
  void redisKnowsNoOtherProtocolAndNoTransport() {
    usesOnly(
        "server.protocol.redis",
        "kernel.map",
        "kernel.store",
        "kernel.users",
        "server.access",
        "server.meter",
        "server.protocol.codec",
        "server.tls");
  }

  @Test
  void theRaftLogKnowsNoRoleAndNoPeer() {
    usesOnly("kernel.raft.log");
  }

  @Test
  void quorumStorageKnowsNoPeer() {
    usesOnly("kernel.quorum.storage", "kernel.map", "kernel.store");
  }

  @Test
  void lsmVersionsKnowNoReadAndNoCompaction() {
    usesOnly(
        "kernel.store.lsm.version",
        "kernel.store",
        "kernel.store.io",
        "kernel.store.lsm.sstable",
        "kernel.store.snapshot");
  }

  @Test
  void benchmarkReportsKnowNoCommand() {
    usesOnly("bench.report", "bench", "bench.load", "console.command", "console.text", "sim.cli");
  }

  @Test
  void nothingUsesTheBenchmarkCommands() {
    noClasses()
        .that()
        .resideOutsideOfPackage(ROOT + "bench.command")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(ROOT + "bench.command")
        .check(Modules.ALL);
  }

  /** Every part may also use the kernel's contract, shared types and frames. */
  private static void usesOnly(String part, String... others) {
    String[] allowed =
        Stream.concat(Stream.of(part, "kernel", "kernel.base", "kernel.wire"), Stream.of(others))
            .map(name -> ROOT + name)
            .toArray(String[]::new);
    noClasses()
        .that()
        .resideInAPackage(ROOT + part)
        .should()
        .dependOnClassesThat(resideInAPackage(ROOT + ".").and(resideOutsideOfPackages(allowed)))
        .check(Modules.ALL);
  }
}
