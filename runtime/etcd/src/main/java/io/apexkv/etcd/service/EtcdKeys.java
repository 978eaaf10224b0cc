package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import io.etcd.jetcd.api.KeyValue;

/** Converts keys and key ranges between etcd's protobuf types and the client's types. */
final class EtcdKeys {

  private EtcdKeys() {}

  /** Refuses the call if the key is empty. */
  static KeyInterval interval(ByteString key, ByteString end) {
    EtcdErrors.require(!key.isEmpty(), EtcdErrors.EMPTY_KEY);
    return new KeyInterval(bound(key), bound(end));
  }

  /** Truncates an overlong bound. The excess affects no comparison, and nodes would reject it. */
  private static byte[] bound(ByteString key) {
    return key.substring(0, Math.min(key.size(), RevisionRequest.MAX_KEY_BYTES + 1)).toByteArray();
  }

  /** Wraps an array without copying. */
  static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** The memory that is charged for a version. */
  static long bytesOf(KeyVersion version) {
    return (long) RevisionRow.FIXED_BYTES + version.key().length + version.value().length;
  }

  /** The size of a version's message as a field of a response, with a value of this size. */
  static int fieldBytes(KeyVersion version, int valueBytes) {
    int bytes = message(version).clearValue().build().getSerializedSize();
    return fieldBytes(bytes + (valueBytes == 0 ? 0 : fieldBytes(valueBytes)));
  }

  /** The size of a length-delimited field. Those of etcd's responses have tags of one byte. */
  private static int fieldBytes(int bytes) {
    return 1 + CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes;
  }

  static KeyValue.Builder message(KeyVersion version) {
    return KeyValue.newBuilder()
        .setKey(wrap(version.key()))
        .setValue(wrap(version.value()))
        .setModRevision(version.revision())
        .setCreateRevision(version.created())
        .setVersion(version.writes())
        .setLease(version.lease());
  }
}
