package io.apexkv.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.etcd.EtcdTrainingLoad;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A build continues after a failed training, so only this test would notice one. */
@Tag("full")
@Timeout(120)
class EtcdTrainingLoadTest {
  @Test
  void anEndpointAnswersEveryCallOfTheTraining(@TempDir Path directory) throws Exception {
    try (NodeWithEndpoint own = NodeWithEndpoint.plain(directory)) {
      EtcdTrainingLoad.run(URI.create(own.endpoint.url()).getPort(), 10);
      assertTrue(own.link.history("etcd").status().revision() > 10 * 48);
    }
  }
}
