package io.apexkv.kernel.commands;

import io.apexkv.kernel.clients.Request;
import java.nio.ByteBuffer;

/** Understands some commands. */
public interface CommandHandler {

  /**
   * Answers a request, now or later; false if it has another command. The frame is whole, and valid
   * during the call.
   */
  boolean handle(Request request, ByteBuffer frame, int offset, int length);
}
