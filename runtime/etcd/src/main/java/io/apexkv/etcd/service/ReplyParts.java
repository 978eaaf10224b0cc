package io.apexkv.etcd.service;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

/** Writes one reply in parts. The reply is the outermost open message. */
public interface ReplyParts {

  /**
   * Adds the fields of a part to the innermost open message. Only a repeated field may occur in
   * several parts, and then no other field may come between its elements.
   */
  void add(Message part);

  /** Opens a nested message, or the next element of a repeated field, of this serialized size. */
  void open(FieldDescriptor field, int bytes);

  /** Closes the innermost open message. */
  void close();
}
