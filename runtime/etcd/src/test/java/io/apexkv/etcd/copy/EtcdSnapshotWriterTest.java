package io.apexkv.etcd.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apexkv.client.history.KeyVersion;
import io.etcd.jetcd.api.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class EtcdSnapshotWriterTest {

  private static final int KEYS = 200;

  /** Mapped pages would count as resident memory. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void writesKeysInRevisionOrderWithoutMappingItsSpool(@TempDir Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("snapshot"));
    Map<Long, String> expected = new TreeMap<>();
    try (EtcdSnapshotWriter writer = new EtcdSnapshotWriter(file)) {
      for (int i = 0; i < KEYS; i++) {
        long revision = 2 + i * 67L % KEYS;
        String value = (i + ",").repeat(i % 10 == 0 ? 3000 : i);
        expected.put(revision, value);
        writer.add(
            new KeyVersion(("k" + i).getBytes(UTF_8), value.getBytes(UTF_8), revision, 2, 1, 0));
      }
      writer.write(KEYS + 1, Map.of(), null, (_, _, _) -> assertFalse(isMapped(directory)));
    }

    List<String> values = new ArrayList<>();
    try (FileChannel channel = FileChannel.open(file);
        Arena arena = Arena.ofConfined()) {
      new BoltFileReader(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena))
          .forEach(
              "key",
              (_, message) ->
                  values.add(
                      KeyValue.parseFrom(message.toArray(ValueLayout.JAVA_BYTE))
                          .getValue()
                          .toStringUtf8()));
    }
    assertEquals(List.copyOf(expected.values()), values);
  }

  private static boolean isMapped(Path directory) {
    try {
      return Files.readString(Path.of("/proc/self/maps")).contains(directory + "/apex-export-");
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
