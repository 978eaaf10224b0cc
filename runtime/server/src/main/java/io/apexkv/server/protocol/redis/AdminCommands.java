package io.apexkv.server.protocol.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.users.Permission;
import io.apexkv.server.meter.HistoryTraffic;
import io.apexkv.server.tls.CertificateExpiry;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;

/** Parses the Redis command APEXKV, and runs it on the {@link NodeAdmin}. */
final class AdminCommands {

  private static final int MAX_ENDPOINT_BYTES = 300;
  private static final int MAX_REPORT_BYTES = 1 << 16;

  private AdminCommands() {}

  /** The permission that a subcommand needs. Every etcd endpoint has BACKUP. */
  static Permission permission(RedisWords words) {
    if (words.is(1, "CHECKPOINT") || words.is(1, "MEMBER")) {
      return Permission.ADMIN;
    }
    return words.is(1, "ENDPOINT") ? Permission.BACKUP : Permission.MONITOR;
  }

  static void run(RedisWords words, Conversation talk) {
    RedisPort port = talk.port;
    NodeAdmin admin = port.admin;
    if (admin == null) {
      throw RedisError.failed("this port belongs to no node");
    }
    if (LocalCommands.isSubcommand(words, "CERTIFICATES", 2)) {
      port.out.bulk(CertificateExpiry.encode(admin.certificates()));
    } else if (LocalCommands.isSubcommand(words, "TRAFFIC", 2)) {
      port.out.bulk(HistoryTraffic.encode(admin.historyTraffic()));
    } else if (LocalCommands.isSubcommand(words, "ENDPOINT", 4)) {
      reportEndpoint(words, admin);
      port.out.ok();
    } else if (LocalCommands.isSubcommand(words, "MEMBER", 5)) {
      port.out.bulk(updateMember(words, admin));
    } else if (LocalCommands.isSubcommand(words, "CHECKPOINT", 3)) {
      talk.sink().administers("APEXKV CHECKPOINT");
      byte[] path = checkpoint(words.number(2), admin).getBytes(UTF_8);
      port.out.bulk(ByteBuffer.wrap(path), 0, path.length);
    } else {
      LocalCommands.help(
          words,
          port.out,
          "CERTIFICATES",
          "CHECKPOINT <unix-seconds>",
          "ENDPOINT <name> <certificates>",
          "MEMBER ADD|REMOVE <scope> <url>",
          "TRAFFIC");
    }
  }

  private static void reportEndpoint(RedisWords words, NodeAdmin admin) {
    if (words.length(2) > MAX_ENDPOINT_BYTES || words.length(3) > MAX_REPORT_BYTES) {
      throw RedisError.failed(
          "the name has at most %d bytes, and the certificates %d"
              .formatted(MAX_ENDPOINT_BYTES, MAX_REPORT_BYTES));
    }
    try {
      admin.reportEndpoint(
          words.text(2, MAX_ENDPOINT_BYTES),
          CertificateExpiry.decode(words.text(3, MAX_REPORT_BYTES)));
    } catch (ProtocolException malformed) {
      throw RedisError.failed("expected lines like those of APEXKV CERTIFICATES");
    }
  }

  private static String updateMember(RedisWords words, NodeAdmin admin) {
    String url = words.text(4, MAX_ENDPOINT_BYTES);
    if (!(words.is(2, "ADD") || words.is(2, "REMOVE"))
        || !url.matches("https?://[\\w.:%\\[\\]-]{1,100}")) {
      throw RedisError.failed("expected ADD or REMOVE, a scope, and a URL without a path");
    }
    return admin
        .endpoints()
        .update(words.text(3, MAX_ENDPOINT_BYTES), url, words.is(2, "ADD"), System.nanoTime());
  }

  private static String checkpoint(long seconds, NodeAdmin admin) {
    try {
      return admin.checkpoint(Instant.ofEpochSecond(seconds)).map(Path::toString).orElse("");
    } catch (DateTimeException outOfRange) {
      throw RedisError.failed("the time is out of range; expected seconds since 1970");
    } catch (IOException failed) {
      throw RedisError.failed("the checkpoint failed: " + failed.getMessage());
    }
  }
}
