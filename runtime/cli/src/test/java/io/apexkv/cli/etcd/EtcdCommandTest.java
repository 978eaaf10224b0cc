package io.apexkv.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.cli.ApexRun;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdCommandTest {

  @TempDir Path empty;

  /** No cluster is in the directory, so none of these can open a port. */
  @ParameterizedTest
  @CsvSource({
    "--bind=0.0.0.0, 64, --allow-plain-text",
    "--port=65536, 64, expected 0 to 65535",
    "--keyspace=a/b, 64, 1 to 32 letters",
    "--advertise=localhost:2379, 64, expected a URL with a port",
    "--call-memory=1k, 64, expected 8m to",
    "--tls-client-ca=ca.pem, 64, needs both --tls-cert and --tls-key",
    "--auto-compaction-mode=daily, 64, periodic or revision",
    "--auto-compaction-retention=soon, 64, such as 30m",
    "--port=0, 3, there is no local cluster"
  })
  void aMistakeIsExplained(String option, int exitCode, String words) {
    ApexRun.on(empty, "etcd", option).ended(exitCode).said(words);
    assertNull(
        System.getProperty("jdk.tls.server.disableExtensions"),
        "a later node of this process could not select its cluster key");
  }
}
