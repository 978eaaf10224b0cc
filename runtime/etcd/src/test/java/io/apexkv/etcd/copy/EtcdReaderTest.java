package io.apexkv.etcd.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.admin.tls.ClientTlsFiles;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The size of pages. The reader never connects. */
class EtcdReaderTest {

  private static final ClientTlsFiles NO_TLS = new ClientTlsFiles("", null, null, null);

  @AutoClose
  private final EtcdReader reader =
      new EtcdReader(new EtcdAddress("127.0.0.1", 1, false, NO_TLS, Duration.ofDays(1)));

  private final List<Integer> limits = new ArrayList<>();

  private void readPage(int maxKeysInTime) {
    reader.page(
        keys -> {
          limits.add(keys);
          if (keys > maxKeysInTime) {
            throw Status.DEADLINE_EXCEEDED.asRuntimeException();
          }
          return RangeResponse.getDefaultInstance();
        });
  }

  @Test
  void pagesGrowAgainFromOneKeyAfterATimeout() {
    readPage(4);
    readPage(4);
    assertEquals(List.of(32, 1, 2), limits);
  }

  @Test
  void aSilentEtcdGetsOnlyOneMoreRequest() {
    assertThrows(StatusRuntimeException.class, () -> readPage(0));
    assertEquals(List.of(32, 1), limits);
  }
}
