package io.apexkv.cli.exchange;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeInfo;
import io.apexkv.client.history.HistorySender;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.ValueText;
import io.apexkv.etcd.copy.EtcdCopier;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Runs an {@link EtcdCopier} for a command: shows its progress, and returns the exit code. */
final class EtcdCopyRunner {

  static final String DEFAULT_KEYSPACE = "etcd";

  private static final int INCOMPLETE = 2;
  private static final Duration INFO_TIMEOUT = Duration.ofSeconds(5);

  private final long beganNanos = System.nanoTime();
  private final Screen screen;
  private final boolean json;
  private final String keyspace;
  private final boolean allowsMissingUsers;

  EtcdCopyRunner(Screen screen, boolean json, String keyspace, boolean allowsMissingUsers) {
    this.allowsMissingUsers = allowsMissingUsers;
    this.screen = screen;
    this.json = json;
    this.keyspace = keyspace;
  }

  /** An import from a running etcd or from a snapshot. */
  @FunctionalInterface
  interface Loader {
    EtcdCopier.Copied load(EtcdCopier.Target target, EtcdCopier.CopyProgress progress)
        throws IOException;
  }

  int load(Loader source, ClusterConnection access) throws IOException {
    if (!keyspace.matches("[\\w-]{1,32}")) {
      throw new UserMistake(
          "--keyspace is '" + keyspace + "', expected 1 to 32 letters, digits, '-' and '_'.",
          "Choose another name.");
    }
    if (keyspace.equals(KeyspaceSettings.DEFAULT_NAME)
        || access.map().keyspaces().named(keyspace) != null) {
      throw new UserMistake(
          "'" + keyspace + "' is a keyspace without history.", "Give --keyspace a new name.");
    }
    EtcdCopier.Copied copied;
    try (ProgressLine line = new ProgressLine(screen)) {
      List<NodeInfo> nodes = infoOf(access);
      EtcdCopier.UserWriter users =
          new ImportUserWriter(
              access,
              nodes.stream().anyMatch(info -> info.is("etcd_keyspace", keyspace)),
              nodes.stream().anyMatch(info -> info.is("peer_tls", "required")));
      HistorySender sender = (request, then) -> access.client().submit(request, then);
      copied = source.load(new EtcdCopier.Target(sender, users, keyspace), progress(line));
    }
    if (readUsers(access).map(ClosedPort::of).isPresent()) {
      Paragraph.warn(
          screen.err(), "The nodes have etcd's authentication, so commands need --user root.");
    }

    return summarize(
        copied,
        new Facts().add("imported", copied.keys()).add("leftOut", 0).add("finished", true),
        "imported",
        "The keyspace " + keyspace + " was read back, and its keys equal etcd's at that revision.",
        "run 'apex keyspace drop " + keyspace + "', and import again.");
  }

  int save(ClusterConnection access, Path file) throws IOException {
    EtcdCopier.Copied copied;
    Path temporary = ExportOutput.temporaryFor(file);
    try (ProgressLine line = new ProgressLine(screen)) {
      copied =
          EtcdCopier.save(
              access.client()::submit,
              () -> readUsers(access),
              id -> hasAuth(access, id),
              keyspace,
              temporary,
              progress(line));
      ExportOutput.publish(temporary, file);
    } finally {
      Files.deleteIfExists(temporary);
    }
    return summarize(
        copied,
        new Facts().add("file", file.toString()).add("keys", copied.keys()),
        "exported",
        "Give the file to 'etcdctl snapshot restore'. From etcd 3.6 on, use etcdutl.",
        "and export again.");
  }

  /** Empty if the cluster refuses, because an export needs only the right to read the keys. */
  private static Optional<UserTable> readUsers(ClusterConnection access) {
    try {
      return Optional.of(access.users().newest().table());
    } catch (UserMistake failed) {
      if (failed.exitCode() != ExitCodes.WRONG_USE) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  /** Whether a keyspace has authentication. */
  private static boolean hasAuth(ClusterConnection access, int keyspace) {
    return infoOf(access).stream()
        .anyMatch(info -> info.list("etcd_auth_keyspaces").contains(Integer.toString(keyspace)));
  }

  /** The nodes' replies to INFO. Silence or a refusal must not pass for "no authentication". */
  private static List<NodeInfo> infoOf(ClusterConnection access) {
    List<NodeInfo> replies =
        AdminClient.fanOut(access.addresses(), node -> AdminClient.of(node, INFO_TIMEOUT).tryInfo())
            .stream()
            .flatMap(Optional::stream)
            .toList();
    if (replies.isEmpty()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "nothing was copied: no node reports how etcd's authentication is set up.",
          "Try again. The command needs the permission 'monitor'.");
    }
    return replies;
  }

  private static EtcdCopier.CopyProgress progress(ProgressLine line) {
    return (step, keys, allKeys) -> {
      if (line.moves() && allKeys > 0) {
        line.showBar(keys, allKeys, step + ": " + Amounts.count(keys, "key"));
      } else {
        line.show(step);
      }
    };
  }

  private int summarize(
      EtcdCopier.Copied copied, Facts facts, String verb, String note, String remedy) {
    byte[] changed = copied.changedKey();
    copied.warnings().forEach(warning -> Paragraph.warn(screen.err(), warning));
    boolean lacksUsers = copied.lacksUsers() && !allowsMissingUsers;
    if (lacksUsers) {
      Paragraph.warn(
          screen.err(),
          "The copy is incomplete. To copy the users too, use the login or a snapshot of root. To"
              + " accept such a copy, add --allow-missing-users.");
    }
    if (json) {
      facts.add("keyspace", keyspace).add("revision", copied.revision());
      facts.add("leases", copied.leases()).add("sourceChanged", changed != null);
      facts.add("warnings", copied.warnings());
      if (changed != null) {
        facts.add("changedKey", changed);
      }
      screen.say(ExportFormat.escapeControls(facts.json()));
    } else {
      screen.say(
          "%s %s and %s at revision %s in %s"
              .formatted(
                  verb,
                  Amounts.count(copied.keys(), "key"),
                  Amounts.count(copied.leases(), "lease"),
                  copied.revision(),
                  Amounts.took(System.nanoTime() - beganNanos)));
      screen.say(note);
      if (changed != null) {
        String warning =
            "The source has changed since, first at the key %s. The copy lacks these changes. Before you use it in place of the source, stop the writers, %s"
                .formatted(ValueText.excerpt(changed), remedy);
        Paragraph.forErrors(warning).forEach(screen.err()::println);
      }
    }
    return changed == null && !lacksUsers ? ExitCodes.OK : INCOMPLETE;
  }
}
