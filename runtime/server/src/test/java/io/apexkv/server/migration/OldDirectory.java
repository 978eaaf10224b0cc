package io.apexkv.server.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a directory of disk format 1 with any history. What the release really wrote is in the
 * tests of the command line.
 */
final class OldDirectory {

  static final int SEGMENT_BYTES = 16 * Sectors.BLOCK_BYTES;
  static final int GROUPS = 2;

  /** An entry without its term and index. */
  record Payload(int kind, long logTimeMillis, ByteBuffer bytes) {

    Payload at(long millis) {
      return new Payload(kind, millis, bytes);
    }

    /** The same command, sent under a session. */
    Payload under(long session, long number, long lowestUnanswered) {
      ByteBuffer copy = ByteBuffer.allocate(bytes.capacity()).put(0, bytes, 0, bytes.capacity());
      copy.putLong(session).putLong(number).putLong(lowestUnanswered);
      return new Payload(kind, logTimeMillis, copy);
    }
  }

  ClusterId cluster = new ClusterId(0, 0x5eed);
  int voters = 3;
  long durableSequence;

  /** The segments that the superblock leaves out. */
  int unrecorded;

  final List<ByteBuffer> segments = new ArrayList<>(List.of(ByteBuffer.allocate(SEGMENT_BYTES)));

  private final Path path;
  private final int node;
  private long sequence;
  private int segment;
  private int offset;
  private int bytes;

  OldDirectory(Path path, int node) {
    this.path = path;
    this.node = node;
  }

  static Payload put(String key, String value) {
    return command(0x02, string(key), string(value));
  }

  static Payload delete(String key) {
    return command(0x03, string(key));
  }

  static Payload cas(String key, @Nullable String expected, String value) {
    byte[] condition = expected == null ? new byte[1] : join(new byte[] {1}, string(expected));
    return command(0x24, string(key), condition, string(value));
  }

  static Payload open(int window, int atMost, long timeToLiveMillis) {
    ByteBuffer bytes = ByteBuffer.allocate(16).putInt(window).putInt(atMost);
    return new Payload(2, 1, bytes.putLong(timeToLiveMillis));
  }

  static Payload close(long session) {
    return new Payload(3, 1, ByteBuffer.allocate(8).putLong(session));
  }

  private static Payload command(int operation, byte[]... parts) {
    byte[] bytes = join(new byte[24], new byte[] {(byte) operation}, join(parts));
    return new Payload(1, 1, ByteBuffer.wrap(bytes));
  }

  private static byte[] string(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return ByteBuffer.allocate(4 + bytes.length).putInt(bytes.length).put(bytes).array();
  }

  private static byte[] join(byte[]... parts) {
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(parts).mapToInt(part -> part.length).sum());
    Arrays.stream(parts).forEach(all::put);
    return all.array();
  }

  /** Adds a batch with entries. */
  OldDirectory entries(int group, long firstIndex, long term, Payload... payloads) {
    byte[] body = ByteBuffer.allocate(16).putLong(firstIndex).putInt(payloads.length).array();
    for (Payload payload : payloads) {
      int length = payload.bytes().capacity();
      ByteBuffer entry = ByteBuffer.allocate(24 + length);
      entry.putInt(length).putInt(payload.kind() << 24).putLong(term);
      entry.putLong(payload.logTimeMillis()).put(24, payload.bytes(), 0, length);
      body = join(body, entry.array());
    }
    return batch(1, group, body);
  }

  /** Adds a batch that removes entries. */
  OldDirectory truncate(int group, long fromIndex) {
    return batch(3, group, ByteBuffer.allocate(8).putLong(fromIndex).array());
  }

  private OldDirectory batch(int type, int group, byte[] body) {
    ByteBuffer content = ByteBuffer.allocate(80 + body.length);
    content.putInt(0x41505842).putShort((short) 1).putShort((short) 0).putInt(content.capacity());
    content.putInt(1).putLong(0).putLong(sequence).putLong(segment).putInt(offset).putInt(bytes);
    sequence = sequence == 0 ? (1L << 40) + 1 : sequence + 1;
    offset += bytes;
    bytes = Sectors.sectoredBytes(content.capacity());
    if (segment == 0 || offset + bytes > SEGMENT_BYTES) {
      segment++;
      offset = 0;
    }
    content.putLong(16, sequence).putLong(segment).putLong(0);
    content.putInt(type << 24).putInt(body.length).putLong(group).put(body);
    ByteBuffer target = segments.get(segment - 1);
    Sectors.spread(content, 0, content.capacity(), target, offset, 0);
    Sectors.ofLog(cluster, node).stamp(wal(segment), offset, target, offset, bytes, sequence, 0);
    if (offset + bytes > SEGMENT_BYTES / 2 && segments.size() == segment) {
      segments.add(ByteBuffer.allocate(SEGMENT_BYTES));
    }
    return this;
  }

  long lastSequence() {
    return sequence;
  }

  /** Zeroes sectors of the first segment, as if they were never written. */
  OldDirectory lose(int firstSector, int count) {
    int at = firstSector * Sectors.SECTOR_BYTES;
    segments.getFirst().put(at, new byte[count * Sectors.SECTOR_BYTES]);
    return this;
  }

  /** Writes the files, or writes them again. */
  Path write() throws IOException {
    Files.createDirectories(path);
    for (int i = 0; i < segments.size(); i++) {
      Files.write(segmentFile(i + 1), segments.get(i).array());
    }
    ByteBuffer file = ByteBuffer.allocate(Superblock.FILE_BYTES);
    for (int copy = 1; copy <= 2; copy++) {
      int slot = copy % 2 * Superblock.SLOT_BYTES;
      file.position(slot).putInt(0x41505853).putInt(1 << 16).putInt(96 + 8 * voters).putInt(0);
      file.putLong(copy).putLong(cluster.high()).putLong(cluster.low()).putLong(node).putLong(1);
      file.putInt(64).putInt(GROUPS).putLong(1).putLong(segments.size() - unrecorded);
      file.putLong(durableSequence).putInt(voters).putInt(0);
      for (int voter = 1; voter <= voters; voter++) {
        file.putLong(voter);
      }
      Sectors.ofSuperblock().stamp(Superblock.FILE, slot, file, slot, Sectors.BLOCK_BYTES, copy, 0);
    }
    Files.write(superblockFile(), file.array());
    return path;
  }

  Path segmentFile(int number) {
    return path.resolve(FileNames.of(wal(number)));
  }

  Path superblockFile() {
    return path.resolve(FileNames.of(Superblock.FILE));
  }

  private static FileId wal(int number) {
    return new FileId(FileId.Kind.WAL, number);
  }
}
