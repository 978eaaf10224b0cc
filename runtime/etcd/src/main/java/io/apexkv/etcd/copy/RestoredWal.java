package io.apexkv.etcd.copy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The write-ahead log that {@code etcdutl snapshot restore} creates. It names its own member, adds
 * each member with one entry, and ends with a snapshot record at the last entry. Whatever else a
 * log has, a running etcd has written.
 *
 * <pre>
 *   frame    length u56 · padding u3 · flags u5, little-endian · a record · its padding
 *   record   a message with the type (1), the CRC32C of all data so far (2), and the data (3)
 * </pre>
 *
 * @param name of the member that the log belongs to
 * @param peerUrls each member's URLs, by its name
 */
record RestoredWal(String name, SortedMap<String, List<String>> peerUrls) {

  private static final int METADATA = 1;
  private static final int ENTRY = 2;
  private static final int SNAPSHOT = 5;
  private static final int CONFIGURATION_CHANGE = 1;

  /** No record of a restore comes near this size. */
  private static final int MAX_RECORD_BYTES = 1 << 20;

  /**
   * Empty if etcd has run with this log.
   *
   * @throws IOException if it is corrupt or incomplete
   */
  static Optional<RestoredWal> read(Path file) throws IOException {
    SortedMap<String, List<String>> peerUrls = new TreeMap<>();
    CRC32C crc = new CRC32C();
    String name = "";
    long ownId = 0;
    boolean isComplete = false;
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      for (long frame = nextFrame(in); frame != 0; frame = nextFrame(in)) {
        long length = frame & ((1L << 56) - 1);
        if (isComplete || length > MAX_RECORD_BYTES) {
          return Optional.empty();
        }
        UnknownFieldSet fields = UnknownFieldSet.parseFrom(in.readNBytes((int) length));
        in.skipNBytes((frame >>> 56) & 7);
        crc.update(bytes(fields, 3).asReadOnlyByteBuffer());
        if (crc.getValue() != number(fields, 2)) {
          throw new IOException("a checksum of its log is wrong");
        }
        long type = number(fields, 1);
        UnknownFieldSet data = UnknownFieldSet.parseFrom(bytes(fields, 3));
        if (type == METADATA) {
          ownId = number(data, 1);
        } else if (type == SNAPSHOT) {
          isComplete = number(data, 1) > 0;
        } else if (type == ENTRY && number(data, 1) != CONFIGURATION_CHANGE) {
          return Optional.empty();
        } else if (type == ENTRY) {
          UnknownFieldSet change = UnknownFieldSet.parseFrom(bytes(data, 4));
          String added = addMember(bytes(change, 4).toStringUtf8(), peerUrls);
          name = number(change, 3) == ownId ? added : name;
        }
      }
    }
    if (!isComplete || !peerUrls.containsKey(name)) {
      throw new IOException("its log is incomplete");
    }
    return Optional.of(new RestoredWal(name, peerUrls));
  }

  /** 0 at the end of the log, which is followed by preallocated zeros. */
  private static long nextFrame(DataInputStream in) throws IOException {
    return in.available() == 0 ? 0 : Long.reverseBytes(in.readLong());
  }

  /** Returns the member's name. */
  private static String addMember(String json, SortedMap<String, List<String>> peerUrls)
      throws IOException {
    Struct.Builder member = Struct.newBuilder();
    JsonFormat.parser().merge(json, member);
    Value none = Value.getDefaultInstance();
    String name = member.getFieldsOrDefault("name", none).getStringValue();
    List<Value> urls = member.getFieldsOrDefault("peerURLs", none).getListValue().getValuesList();
    if (urls.isEmpty()) {
      throw new IOException("its log has a member without a URL");
    }
    peerUrls.put(name, urls.stream().map(Value::getStringValue).toList());
    return name;
  }

  private static long number(UnknownFieldSet message, int field) {
    List<Long> values = message.getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    List<ByteString> values = message.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.getLast();
  }
}
