package io.apexkv.server.node;

import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.log.NodeLogger;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs human-readable messages when corruption is detected, repaired, or can't be repaired. */
final class DamageLog {

  private static final Logger LOG = NodeLogger.of("io.apexkv.kernel");

  private DamageLog() {}

  static void found(long group, DamageLocation place, long offset) {
    String what =
        switch (place.part()) {
          case SUPERBLOCK -> "a copy of the superblock is damaged";
          case LOG -> "the log is damaged";
          case SNAPSHOT -> "a snapshot is damaged";
          case PARKED -> "parked entries are damaged";
          case LOCAL_GROUP -> "the copies of the quorum keyspaces are damaged";
          case STATE -> "the keys of a replica differ from those of the majority";
          case TABLE -> "a table is damaged";
        };
    at(LOG.atWarn(), group, place, offset).log("DAMAGE_FOUND: " + what);
  }

  static void repaired(long group, DamageLocation place, long millis) {
    String what =
        switch (place.part()) {
          case SUPERBLOCK -> "the superblock was written again from its intact copy";
          case LOG -> "the log lacks no committed entry, and its damaged bytes are not needed";
          case SNAPSHOT -> "an intact snapshot has replaced the damaged one";
          case PARKED -> "the damaged parked entries are not needed any more";
          case LOCAL_GROUP -> "the copies of the quorum keyspaces are whole again";
          case STATE -> "the replica has taken the keys of another server";
          case TABLE -> "the damaged table is replaced";
        };
    in(LOG.atInfo(), group, place).addKeyValue("millis", millis).log("DAMAGE_REPAIRED: " + what);
  }

  static void stuck(long group, DamageLocation place, long offset) {
    at(LOG.atError(), group, place, offset)
        .log("REPAIR_STUCK: this node needs " + need(place.part()));
  }

  private static String need(DamagedPart part) {
    if (part == DamagedPart.SUPERBLOCK) {
      return "room on its disk to repair its superblock. Free bytes or inodes there";
    }
    if (part == DamagedPart.TABLE) {
      return "an intact copy of some keys. If servers are down, start them. 'apex status' names"
          + " the key ranges";
    }
    return "intact servers to repair its "
        + part.label()
        + ". If servers are down, start them. See 'apex status'"
        + (part == DamagedPart.LOCAL_GROUP
            ? ". If too few copies are intact, as with R or W of 1, stop this node, keep its"
                + " data directory, and run 'apex server replace', which may lose writes"
            : "");
  }

  private static LoggingEventBuilder at(
      LoggingEventBuilder line, long group, DamageLocation place, long offset) {
    LoggingEventBuilder placed = in(line, group, place);
    return place.file() == null ? placed : placed.addKeyValue("offset", offset);
  }

  private static LoggingEventBuilder in(
      LoggingEventBuilder line, long group, DamageLocation place) {
    LoggingEventBuilder grouped = place.isOfGroup(group) ? line.addKeyValue("group", group) : line;
    FileId file = place.file();
    return file == null ? grouped : grouped.addKeyValue("file", FileNames.of(file));
  }
}
