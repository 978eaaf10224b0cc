package io.apexkv.etcd.gateway;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RangeRequest;

/** jetcd's protobuf descriptors, extended with the fields of {@link ProtocolExtensions}. */
final class GatewaySchema {

  private static final FileDescriptor JETCD_FILE = RangeRequest.getDescriptor().getFile();
  private static final FileDescriptor EXTENDED_FILE = amended();

  private GatewaySchema() {}

  /** The extended descriptor of a jetcd message type. */
  static Descriptor extended(Descriptor type) {
    return type.getFile().equals(JETCD_FILE)
        ? EXTENDED_FILE.findMessageTypeByName(type.getName())
        : type;
  }

  /** The answer of {@link ProtocolExtensions#LEASES}. */
  static Descriptor leases() {
    return EXTENDED_FILE.findMessageTypeByName("Leases");
  }

  private static FileDescriptor amended() {
    FileDescriptorProto.Builder file = JETCD_FILE.toProto().toBuilder();
    DescriptorProto.Builder compare = type(file, "Compare");
    compare
        .getEnumTypeBuilder(Compare.CompareTarget.getDescriptor().getIndex())
        .addValueBuilder()
        .setName("LEASE")
        .setNumber(ProtocolExtensions.LEASE_TARGET);
    add(compare, "lease", ProtocolExtensions.COMPARED_LEASE, FieldDescriptorProto.Type.TYPE_INT64);
    add(
        type(file, "WatchCreateRequest"),
        "watch_id",
        ProtocolExtensions.WATCH_ID,
        FieldDescriptorProto.Type.TYPE_INT64);
    add(
        type(file, "WatchCreateRequest"),
        "fragment",
        ProtocolExtensions.WANTS_FRAGMENTS,
        FieldDescriptorProto.Type.TYPE_BOOL);
    add(
        type(file, "WatchResponse"),
        "fragment",
        ProtocolExtensions.IS_FRAGMENT,
        FieldDescriptorProto.Type.TYPE_BOOL);

    add(
        file.addMessageTypeBuilder().setName("LeaseId"),
        "ID",
        1,
        FieldDescriptorProto.Type.TYPE_INT64);
    add(
        type(file, "HashKVResponse"),
        "hash_revision",
        ProtocolExtensions.HASH_REVISION,
        FieldDescriptorProto.Type.TYPE_INT64);
    DescriptorProto.Builder status = type(file, "StatusResponse");
    add(
        status,
        "storageVersion",
        ProtocolExtensions.STORAGE_VERSION,
        FieldDescriptorProto.Type.TYPE_STRING);
    add(
        status,
        "dbSizeQuota",
        ProtocolExtensions.DB_SIZE_QUOTA,
        FieldDescriptorProto.Type.TYPE_INT64);
    add(
            status,
            "downgradeInfo",
            ProtocolExtensions.DOWNGRADE_INFO,
            FieldDescriptorProto.Type.TYPE_MESSAGE)
        .setTypeName(file.addMessageTypeBuilder().setName("DowngradeInfo").getName());
    DescriptorProto.Builder auth = type(file, "AuthEnableResponse");
    add(auth, "enabled", ProtocolExtensions.AUTH_ENABLED, FieldDescriptorProto.Type.TYPE_BOOL);
    add(
        auth,
        "authRevision",
        ProtocolExtensions.AUTH_REVISION,
        FieldDescriptorProto.Type.TYPE_UINT64);
    add(
        file.addMessageTypeBuilder().setName("UserAddOptions"),
        "no_password",
        1,
        FieldDescriptorProto.Type.TYPE_BOOL);
    DescriptorProto.Builder user = type(file, "AuthUserAddRequest");
    add(user, "options", ProtocolExtensions.USER_OPTIONS, FieldDescriptorProto.Type.TYPE_MESSAGE)
        .setTypeName("UserAddOptions");
    add(
        user,
        "hashedPassword",
        ProtocolExtensions.ADDED_HASH,
        FieldDescriptorProto.Type.TYPE_STRING);
    add(
        type(file, "AuthUserChangePasswordRequest"),
        "hashedPassword",
        ProtocolExtensions.CHANGED_HASH,
        FieldDescriptorProto.Type.TYPE_STRING);
    DescriptorProto.Builder leases = file.addMessageTypeBuilder().setName("Leases");
    add(leases, "header", 1, FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName("ResponseHeader");
    add(leases, "leases", 2, FieldDescriptorProto.Type.TYPE_MESSAGE)
        .setTypeName("LeaseId")
        .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
    try {
      return FileDescriptor.buildFrom(
          file.build(), JETCD_FILE.getDependencies().toArray(FileDescriptor[]::new));
    } catch (Descriptors.DescriptorValidationException clash) {
      throw new IllegalStateException("jetcd has one of these fields by now", clash);
    }
  }

  private static DescriptorProto.Builder type(FileDescriptorProto.Builder file, String name) {
    return file.getMessageTypeBuilder(JETCD_FILE.findMessageTypeByName(name).getIndex());
  }

  private static FieldDescriptorProto.Builder add(
      DescriptorProto.Builder message, String name, int number, FieldDescriptorProto.Type type) {
    return message.addFieldBuilder().setName(name).setNumber(number).setType(type);
  }
}
