package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A GET, PUT or DEL in a quorum keyspace, for those who write histories. The key and the value have
 * one character for each byte.
 *
 * @param value null unless it is a PUT
 */
public record QuorumAccess(String keyspace, String key, boolean isWrite, @Nullable String value) {

  /** Decodes the payload of an IN_KEYSPACE that is no scan. */
  static QuorumAccess of(ByteBuffer payload) {
    String keyspace = string(payload);
    int operation = payload.get();
    String key = string(payload);
    String value = operation == ClientCommand.PUT ? string(payload) : null;
    return new QuorumAccess(keyspace, key, operation != ClientCommand.GET, value);
  }

  private static String string(ByteBuffer payload) {
    byte[] bytes = new byte[payload.getInt()];
    payload.get(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
