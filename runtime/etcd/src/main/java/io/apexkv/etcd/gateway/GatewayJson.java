package io.apexkv.etcd.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.apexkv.console.text.JsonLine;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.apexkv.etcd.service.RequestParser;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Converts protobuf messages to and from JSON. Like etcd, it ignores unknown fields. It drops them
 * itself, because protobuf's option would also turn a misspelled comparison into the default.
 */
final class GatewayJson {

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  /** The limit of JSON values per body. A parsed value takes far more memory than its text. */
  private static final int MAX_VALUES = 16_384;

  /**
   * The body limit for streams, whose queued requests the services' memory budget does not cover.
   */
  private static final int MAX_STREAM_CHARS = 16 << 10;

  /** An integer, a boolean or an enum name. Protobuf would spend minutes on 1e999999999. */
  private static final Pattern SCALAR = Pattern.compile("-?[0-9]{1,20}|[A-Za-z_]{1,32}");

  /** Any other number, which many languages write for an integer: 30.0, or 1e+06. */
  private static final Pattern DECIMAL =
      Pattern.compile("-?[0-9]{1,40}(\\.[0-9]{1,40})?([eE][+-]?0{0,8}[0-9]{1,2})?");

  private static final int MAX_ERROR_CHARS = 200;

  private final JsonParser in;
  private int values;
  private int nesting;

  private GatewayJson(JsonParser in) {
    this.in = in;
  }

  static String of(MethodDescriptor<?, ?> method, Message reply) {
    return print(reply, method.equals(ProtocolExtensions.LEASES));
  }

  static String of(Message reply) {
    return print(reply, false);
  }

  private static String print(Message reply, boolean listsLeases) {
    try {
      if (!listsLeases && reply.getUnknownFields().asMap().isEmpty()) {
        return PRINTER.print(reply);
      }
      Descriptor type =
          listsLeases
              ? GatewaySchema.leases()
              : GatewaySchema.extended(reply.getDescriptorForType());
      return PRINTER.print(DynamicMessage.parseFrom(type, reply.toByteString()));
    } catch (InvalidProtocolBufferException impossible) {
      throw new IllegalStateException("a service has made this reply", impossible);
    }
  }

  /**
   * The requests in a body: at least one, and several only for a stream.
   *
   * @throws StatusRuntimeException if it is invalid
   */
  static <Q extends Message> List<Q> requests(MethodDescriptor<Q, ?> method, String body) {
    boolean isStream = !method.getType().clientSendsOneMessage();
    if (isStream && body.length() > MAX_STREAM_CHARS) {
      throw GatewayErrors.TOO_LARGE.asRuntimeException();
    }
    Q empty = method.parseRequest(InputStream.nullInputStream());
    List<Q> requests = new ArrayList<>();
    try (JsonParser in = JsonLine.parser(body)) {
      GatewayJson json = new GatewayJson(in);
      while (in.nextToken() != null) {
        if (!in.hasToken(JsonToken.START_OBJECT) || !(isStream || requests.isEmpty())) {
          throw invalid("expected one object");
        }
        Message request = json.read(GatewaySchema.extended(empty.getDescriptorForType()));
        requests.add(RequestParser.parse(method, request.toByteString().newInput()));
      }
    } catch (JacksonException notJson) {
      throw invalid(notJson.getOriginalMessage());
    }
    return requests.isEmpty() ? List.of(empty) : requests;
  }

  /** Reads nested messages itself, because protobuf's parser takes fewer than a Txn may have. */
  private Message read(Descriptor type) {
    if (nesting++ > RequestParser.MAX_NESTING) {
      throw RequestParser.TOO_DEEP.asRuntimeException();
    }
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    try {
      JsonFormat.parser().merge(JsonLine.object(out -> readKnownFields(message, out)), message);
    } catch (InvalidProtocolBufferException mismatch) {
      throw invalid(String.valueOf(mismatch.getMessage()));
    }
    nesting--;
    return message.build();
  }

  /** Adds the nested messages to the message, and copies all other fields to the generator. */
  private void readKnownFields(Message.Builder message, JsonGenerator out) {
    while (in.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = in.currentName();
      count();
      in.nextToken();
      FieldDescriptor field =
          message.getDescriptorForType().getFields().stream()
              .filter(each -> each.getName().equals(name) || each.getJsonName().equals(name))
              .findAny()
              .orElse(null);
      if (field == null || in.hasToken(JsonToken.VALUE_NULL)) {
        in.skipChildren();
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        readNested(field, message);
      } else {
        copyField(field, out.writeName(name));
      }
    }
  }

  private void readNested(FieldDescriptor field, Message.Builder message) {
    OneofDescriptor union = field.getContainingOneof();
    if (field.isRepeated()
        ? message.getRepeatedFieldCount(field) > 0
        : union == null ? message.hasField(field) : message.hasOneof(union)) {
      throw invalid("the field '" + field.getName() + "' contradicts an earlier field");
    }
    if (!field.isRepeated()) {
      message.setField(field, readObject(field));
    } else if (in.hasToken(JsonToken.START_ARRAY)) {
      while (in.nextToken() != JsonToken.END_ARRAY) {
        count();
        message.addRepeatedField(field, readObject(field));
      }
    } else {
      throw wrongType(field);
    }
  }

  private Message readObject(FieldDescriptor field) {
    if (!in.hasToken(JsonToken.START_OBJECT)) {
      throw wrongType(field);
    }
    return read(field.getMessageType());
  }

  private void copyField(FieldDescriptor field, JsonGenerator out) {
    if (!field.isRepeated() || !in.hasToken(JsonToken.START_ARRAY)) {
      copyValue(field, out);
      return;
    }
    out.writeStartArray();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      count();
      copyValue(field, out);
    }
    out.writeEndArray();
  }

  private void copyValue(FieldDescriptor field, JsonGenerator out) {
    boolean isText =
        field.getType() == FieldDescriptor.Type.BYTES
            || field.getType() == FieldDescriptor.Type.STRING;
    if (isText ? in.hasToken(JsonToken.VALUE_STRING) : SCALAR.matcher(in.getString()).matches()) {
      out.copyCurrentEvent(in);
    } else if (!isText && DECIMAL.matcher(in.getString()).matches()) {
      // Not through a double, which would round a lease's id. Protobuf refuses fractions.
      out.writeNumber(new BigDecimal(in.getString()).stripTrailingZeros().toPlainString());
    } else {
      throw wrongType(field);
    }
  }

  private static StatusRuntimeException wrongType(FieldDescriptor field) {
    return invalid("the field '" + field.getName() + "' has a value of another type");
  }

  private void count() {
    if (++values > MAX_VALUES) {
      throw GatewayErrors.TOO_LARGE.asRuntimeException();
    }
  }

  private static StatusRuntimeException invalid(String problem) {
    return GatewayErrors.refusal(
        Status.INVALID_ARGUMENT,
        "invalid JSON: "
            + problem.substring(0, Math.min(problem.length(), MAX_ERROR_CHARS))
            + ". Keys and values must be base64");
  }
}
