package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordingFileTest {

  @Test
  void theInputsOfAQuietNodeReachTheFileBeforeItIsClosed(@TempDir Path directory) throws Exception {
    try (RecordingFile file = RecordingFile.create(directory.resolve("recording"))) {
      file.append(ByteBuffer.allocate(3), 0, 3);
      assertEquals(3, Files.size(file.path()));
      file.append(ByteBuffer.allocate(4), 0, 4);
      Thread.sleep(150);
      file.append(ByteBuffer.allocate(5), 0, 5);
      assertEquals(12, Files.size(file.path()));
    }
  }
}
