package io.apexkv.server.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.server.access.Fuzzer;
import io.apexkv.server.loop.RawSocketClient;
import io.apexkv.server.protocol.codec.Codec;
import io.apexkv.server.protocol.redis.RedisSocket;
import io.apexkv.server.protocol.redis.ScriptedConnection;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any bytes for the codecs of the node's port. The kernel refuses each request. */
@Tag("full")
@Tag("long")
public class CodecFuzzTest {
  private static final int MAX_ANSWERS = 100;
  private static final Protocols PROTOCOLS = new Protocols(1, Placement.dealt(2), () -> 0);

  /** Nothing throws, and the kernel gets only whole frames. */
  public static void fuzzerTestOneInput(byte[] input) {

    Codec codec = input.length == 0 || input[0] == 0 ? null : PROTOCOLS.codec(input[0] & 0xFF);
    if (codec == null) {
      return;
    }
    ScriptedConnection connection = new ScriptedConnection(codec);
    String bytes = new String(input, ISO_8859_1);
    connection.receive(bytes.substring(0, bytes.length() / 2));
    connection.receive(bytes.substring(bytes.length() / 2));
    for (int i = 0; i < MAX_ANSWERS && !connection.requests.isEmpty(); i++) {
      connection.error("NO_LEADER: none");
    }
    codec.refuse(ErrorWord.REFUSED, "no", connection);
    codec.closed();
  }

  @Test
  void nothingThrows(@TempDir Path folder) throws Exception {
    Fuzzer.assertSurvives(
        CodecFuzzTest.class,
        folder,
        List.of(
            new String(RawSocketClient.frame(ClientCommand.PING, 1, new byte[0]), ISO_8859_1),
            new String(ClientFrame.login("user", "apx_0"), ISO_8859_1),
            "AUTH a b\n",
            RedisSocket.array("HELLO", "3", "AUTH", "user", "secret"),
            "MULTI\r\nSET \"a\\x41\" 'b' EX 5\r\nINCRBYFLOAT c 1e3\r\nEXEC\r\n",
            "SCAN 0 MATCH [a-c]* COUNT 5\r\nCONFIG GET m*\r\n",
            "SET a b\nKEYS\n",
            "GET / HTTP/1.1\r\nHost: a\r\n\r\n"));
  }
}
