package io.apexkv.kernel.commands;

import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.watch.WatchCursor;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.WatchFrames;

/** What a node has for one watch of a client, or for one feed of a peer. */
sealed interface Watch permits Watch.Local, RelayedWatch, Feed {
  /**
   * @param origin see {@link Request#origin}
   * @param id the sequence of a client's WATCH, or the id of a feed
   * @param share the quota key of the client
   * @param weight for how many watches it counts
   */
  record Slot(long origin, long id, int share, int weight) {}

  Slot slot();

  /** Takes the credit of a request, and answers it now or later. */
  void grant(Request request, int creditBytes);

  /** Frees all that it has. */
  void close();

  /** Sends CHANGES without changes. */
  static void answerProgress(Answers answers, Request to, WatchCursor cursor) {
    GroupHistory history = cursor.history();
    answer(answers, to, ClientAnswer.CHANGES, history, cursor.complete(), history.applied());
  }

  static void answer(
      Answers answers, Request to, int code, GroupHistory history, long complete, long last) {
    answers.encoded(
        to,
        code,
        WatchFrames.HEAD_BYTES,
        (buffer, at) -> WatchFrames.putHead(buffer, at, history.group(), complete, last));
  }

  /** A client's watch of this node's replica. */
  record Local(Slot slot, WatchCursor cursor, Answers answers) implements Watch {
    @Override
    public void grant(Request request, int creditBytes) {
      cursor.grant(creditBytes);
      answerProgress(answers, request, cursor);
    }

    @Override
    public void close() {
      cursor.history().remove(cursor);
    }
  }
}
