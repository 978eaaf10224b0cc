package io.apexkv.etcd.gateway;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.apexkv.etcd.service.ReplyParts;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Prints the parts of a reply as one JSON object. */
final class JsonParts implements ReplyParts {

  private final Consumer<String> out;
  private final String suffix;

  /** The fields of the open nested messages, innermost first. */
  private final Deque<FieldDescriptor> path = new ArrayDeque<>();

  /** The last field of the innermost open message. If it is repeated, its array is open. */
  private @Nullable FieldDescriptor last;

  private boolean isClosed;

  JsonParts(Consumer<String> out, String prefix, String suffix) {
    this.out = out;
    this.suffix = suffix;
    out.accept(prefix + "{");
  }

  boolean isClosed() {
    return isClosed;
  }

  @Override
  public void add(Message part) {
    part.getAllFields()
        .forEach(
            (field, value) -> {
              String json = GatewayJson.of(part.newBuilderForType().setField(field, value).build());
              int brackets = field.isRepeated() ? 2 : 1;
              out.accept(
                  begin(field)
                      + json.substring(json.indexOf(':') + brackets, json.length() - brackets));
            });
  }

  @Override
  public void open(FieldDescriptor field, int bytes) {
    out.accept(begin(field) + "{");
    path.push(field);
    last = null;
  }

  @Override
  public void close() {
    isClosed = path.isEmpty();
    out.accept(endOfLast() + "}" + (isClosed ? suffix : ""));
    last = path.poll();
  }

  /** The text before the next value of a field. */
  private String begin(FieldDescriptor field) {
    String name = "\"" + field.getName() + (field.isRepeated() ? "\":[" : "\":");
    String text = field.equals(last) ? "," : endOfLast() + (last == null ? "" : ",") + name;
    last = field;
    return text;
  }

  private String endOfLast() {
    return last != null && last.isRepeated() ? "]" : "";
  }
}
