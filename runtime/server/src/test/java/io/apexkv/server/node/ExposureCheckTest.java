package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExposureCheckTest {

  @ParameterizedTest
  @CsvSource({"127.0.0.1,false", "127.0.0.9,false", "::1,false", "0.0.0.0,true", "10.0.0.1,true"})
  void aNodeWithoutTlsIsExposedBeyondLoopback(String bind, boolean isExposed) {
    NodeSettings settings = NodeSettings.of(1, bind, 7001, List.of(), Path.of("unused"));
    assertEquals(isExposed, ExposureCheck.of(settings, false).isPresent());
  }
}
