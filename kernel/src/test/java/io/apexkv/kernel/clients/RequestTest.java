package io.apexkv.kernel.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class RequestTest {

  @Test
  void aReusedRequestKeepsNothingOfTheLastOne() throws IllegalAccessException {
    Request reused = new Request();
    for (Field field : Request.class.getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) {
        field.set(reused, field.getType() == boolean.class ? (Object) true : (Object) 77);
      }
    }
    Request fresh = new Request();
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES);
    ClientFrame.header(frame, 0, ClientCommand.PING, 0, 0, 0, 5);

    reused.begin(1, 2, 3, frame, 0, frame.capacity());
    fresh.begin(1, 2, 3, frame, 0, frame.capacity());

    for (Field field : Request.class.getFields()) {
      assertEquals(field.get(fresh), field.get(reused), field.getName());
    }
  }
}
