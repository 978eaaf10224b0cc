package io.apexkv.etcd.service;

import static io.etcd.jetcd.api.Permission.Type.READ;
import static io.etcd.jetcd.api.Permission.Type.READWRITE;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.etcd.jetcd.api.AuthRoleGetResponse;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;

/** Converts between etcd's permissions and grants. What a grant can't express is refused. */
final class EtcdPermissions {

  /** The lowest key, or an unbounded range end. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private EtcdPermissions() {}

  static Permission permission(io.etcd.jetcd.api.Permission.Type type) {
    EtcdErrors.require(
        type == READ || type == READWRITE,
        Status.UNIMPLEMENTED.withDescription(
            "apexkv: there is no write-only permission; grant read or readwrite"));
    return type == READ ? Permission.READ : Permission.WRITE;
  }

  static String prefix(ByteString key, ByteString end) {
    ByteString prefix = key.equals(ZERO) && end.equals(ZERO) ? ByteString.EMPTY : key;
    EtcdErrors.require(
        end.equals(endOf(prefix)),
        Status.UNIMPLEMENTED.withDescription(
            "apexkv: a permission covers a prefix, not one key or a range; give --prefix"));
    return prefix.toString(StandardCharsets.ISO_8859_1);
  }

  static void addTo(AuthRoleGetResponse.Builder role, Grant grant) {
    ByteString prefix = ByteString.copyFrom(grant.prefix(), StandardCharsets.ISO_8859_1);
    role.addPermBuilder()
        .setPermType(grant.permission() == Permission.READ ? READ : READWRITE)
        .setKey(prefix.isEmpty() ? ZERO : prefix)
        .setRangeEnd(endOf(prefix));
  }

  private static ByteString endOf(ByteString prefix) {
    return prefix.isEmpty() ? ZERO : EtcdKeys.wrap(KeyInterval.prefix(prefix.toByteArray()).end());
  }
}
