package io.apexkv.kernel.users;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PermissionsTest {

  private static final List<String> KEYS = List.of("", "a", "ab", "b");

  /** A connection is closed if its new permissions do not cover its old ones. */
  @Test
  void aGrantCoversAnotherExactlyIfItAllowsAllThatTheOtherDoes() {
    List<Grant> grants = new ArrayList<>();
    for (Permission permission : Permission.values()) {
      for (int keyspace : List.of(Grant.EVERY_KEYSPACE, Grant.DEFAULT_KEYSPACE, 1)) {
        KEYS.forEach(prefix -> grants.add(new Grant(permission, keyspace, prefix)));
      }
    }
    for (Grant now : grants) {
      for (Grant before : grants) {
        assertEquals(
            allowed(now).containsAll(allowed(before)),
            new Permissions(List.of(now)).covers(new Permissions(List.of(before))),
            () -> now + " after " + before);
      }
    }
  }

  private static List<String> allowed(Grant grant) {
    Permissions permissions = new Permissions(List.of(grant));
    List<String> allowed = new ArrayList<>();
    for (Permission permission : Permission.values()) {
      for (int keyspace = 0; keyspace < 3; keyspace++) {
        for (String key : KEYS) {
          ByteBuffer bytes = ByteBuffer.wrap(key.getBytes(ISO_8859_1));
          if (permissions.hasKey(permission, keyspace, bytes, 0, key.length())) {
            allowed.add(permission + " " + keyspace + " " + key);
          }
        }
      }
    }
    return allowed;
  }
}
