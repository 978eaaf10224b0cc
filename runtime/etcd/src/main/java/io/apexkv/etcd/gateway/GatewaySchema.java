package io.apexkv.etcd.gateway;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.apexkv.etcd.service.NewerProtocol;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.RangeRequest;

/** The types of jetcd, with the names of what {@link NewerProtocol} knows only by numbers. */
final class GatewaySchema {

  private static final FileDescriptor OF_JETCD = RangeRequest.getDescriptor().getFile();
  private static final FileDescriptor WHOLE = amended();

  private GatewaySchema() {}

  /** The same type with all its fields. */
  static Descriptor whole(Descriptor type) {
    return type.getFile().equals(OF_JETCD) ? WHOLE.findMessageTypeByName(type.getName()) : type;
  }

  /** The answer of {@link NewerProtocol#LEASES}. */
  static Descriptor leases() {
    return WHOLE.findMessageTypeByName("Leases");
  }

  private static FileDescriptor amended() {
    FileDescriptorProto.Builder file = OF_JETCD.toProto().toBuilder();
    DescriptorProto.Builder compare = type(file, "Compare");
    compare
        .getEnumTypeBuilder(Compare.CompareTarget.getDescriptor().getIndex())
        .addValueBuilder()
        .setName("LEASE")
        .setNumber(NewerProtocol.LEASE_TARGET);
    add(compare, "lease", NewerProtocol.COMPARED_LEASE, FieldDescriptorProto.Type.TYPE_INT64);
    add(
        type(file, "WatchCreateRequest"),
        "watch_id",
        NewerProtocol.WATCH_ID,
        FieldDescriptorProto.Type.TYPE_INT64);
    add(
        type(file, "WatchCreateRequest"),
        "fragment",
        NewerProtocol.WANTS_FRAGMENTS,
        FieldDescriptorProto.Type.TYPE_BOOL);
    add(
        type(file, "WatchResponse"),
        "fragment",
        NewerProtocol.IS_FRAGMENT,
        FieldDescriptorProto.Type.TYPE_BOOL);

    add(
        file.addMessageTypeBuilder().setName("LeaseId"),
        "ID",
        1,
        FieldDescriptorProto.Type.TYPE_INT64);
    DescriptorProto.Builder leases = file.addMessageTypeBuilder().setName("Leases");
    add(leases, "header", 1, FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName("ResponseHeader");
    add(leases, "leases", 2, FieldDescriptorProto.Type.TYPE_MESSAGE)
        .setTypeName("LeaseId")
        .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
    try {
      return FileDescriptor.buildFrom(
          file.build(), OF_JETCD.getDependencies().toArray(FileDescriptor[]::new));
    } catch (Descriptors.DescriptorValidationException clash) {
      throw new IllegalStateException("jetcd has one of these fields by now", clash);
    }
  }

  private static DescriptorProto.Builder type(FileDescriptorProto.Builder file, String name) {
    return file.getMessageTypeBuilder(OF_JETCD.findMessageTypeByName(name).getIndex());
  }

  private static FieldDescriptorProto.Builder add(
      DescriptorProto.Builder message, String name, int number, FieldDescriptorProto.Type type) {
    return message.addFieldBuilder().setName(name).setNumber(number).setType(type);
  }
}
