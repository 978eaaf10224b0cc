package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import java.util.Objects;

/**
 * SELECT of a quorum keyspace. It asks the node's own map, so it needs no leader.
 *
 * <p>The connection has the name even if SELECT fails. Else the commands of a pipeline behind it
 * would change the keys of another keyspace.
 */
final class SelectErrand implements Errand {

  /** Stands for a name that is empty or too long for a request. No keyspace has it either. */
  private static final String NO_NAME = "?";

  private final Conversation talk;
  private final String name;
  private final boolean isText;
  private boolean shallAsk = true;

  private SelectErrand(Conversation talk, String name, boolean isText) {
    this.talk = talk;
    this.name = name;
    this.isText = isText;
  }

  /** Whether a SELECT names the default keyspace. */
  static boolean isOfDefault(RedisWords words) {
    String name = words.text(1, RedisCommand.QUOTED_BYTES);
    return name.equals("0") || name.equals(KeyspaceSettings.DEFAULT_NAME);
  }

  /**
   * Begins any SELECT.
   *
   * @return null if its reply is written
   */
  static @Nullable Errand begin(RedisWords words, Conversation talk, boolean isText) {
    if (isOfDefault(words)) {
      talk.keyspace = null;
      writeOk(isText, talk.port.out);
      return null;
    }
    String name = words.text(1, RedisCommand.QUOTED_BYTES);
    boolean fits = !name.isEmpty() && name.length() <= KeyspaceSettings.MAX_NAME_LENGTH;
    talk.keyspace = fits ? name : NO_NAME;
    return new SelectErrand(talk, name, isText);
  }

  @Override
  public boolean step() {
    if (!shallAsk) {
      return false;
    }
    shallAsk = false;
    talk.requestMap();
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    if (answer.isFailure()) {
      throw answer.failure();
    }
    MapReport report =
        MapCodec.decodeReport(answer.buffer(), answer.payload(), answer.payloadBytes());
    if (Objects.requireNonNull(report).map().keyspaces().named(name) == null) {
      throw RedisError.failed(
          "this node knows no quorum keyspace '"
              + name
              + "'; see 'apex keyspace list', and SELECT again. 0 is the default keyspace."
              + " A history keyspace needs 'apex cli --keyspace' or the etcd endpoint");
    }
    writeOk(isText, talk.port.out);
  }

  private static void writeOk(boolean isText, RespWriter out) {
    if (isText) {
      out.textLine("OK");
    } else {
      out.ok();
    }
  }
}
