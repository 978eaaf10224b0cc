package io.apexkv.bench.rivals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdFloorTest {
  @Test
  void theFloorAnswersJsonAndGrpcAndLeavesNoFiles(@TempDir Path parent) throws IOException {
    try (EtcdFloor floor = new EtcdFloor(parent);
        SoleMember server = floor.start()) {
      server.put();
      ManagedChannel channel =
          Grpc.newChannelBuilderForAddress(
                  "127.0.0.1", server.port(), InsecureChannelCredentials.create())
              .build();
      try {
        var keys = KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
        long revision = keys.put(PutRequest.getDefaultInstance()).getHeader().getRevision();
        assertEquals(
            revision, keys.range(RangeRequest.getDefaultInstance()).getKvs(0).getModRevision());
        assertTrue(keys.txn(TxnRequest.getDefaultInstance()).getSucceeded());
      } finally {
        channel.shutdownNow();
      }
    }
    try (Stream<Path> left = Files.list(parent)) {
      assertEquals(List.of(), left.toList());
    }
  }
}
