package io.apexkv.kernel.commands;

import io.apexkv.kernel.clients.Request;
import java.nio.ByteBuffer;

/** Handles a subset of the client protocol's commands. */
public interface CommandHandler {

  /**
   * Answers a request, now or later; false if its command is not this handler's. The frame is
   * complete, and valid only during the call.
   */
  boolean handle(Request request, ByteBuffer frame, int offset, int length);
}
