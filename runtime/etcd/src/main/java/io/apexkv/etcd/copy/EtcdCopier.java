package io.apexkv.etcd.copy;

import io.apexkv.cli.command.ExitCodes;
import io.apexkv.cli.command.UserMistake;
import io.apexkv.cli.exchange.EtcdAddress;
import io.apexkv.cli.exchange.EtcdExchange;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistorySender;
import java.io.IOException;
import java.nio.file.Path;

/** Brings etcd to {@code apex import} and {@code apex export}. */
public final class EtcdCopier implements EtcdExchange {

  @Override
  public Copied load(
      EtcdAddress source, HistorySender cluster, String keyspace, CopyProgress progress)
      throws IOException {
    try (EtcdReader reader = new EtcdReader(source)) {
      return new EtcdImport(reader, cluster, keyspace, progress).run();
    }
  }

  @Override
  public Copied save(HistorySender cluster, String keyspace, Path file, CopyProgress progress)
      throws IOException {
    try {
      return new EtcdExport(CopiedKeyspace.find(cluster, keyspace), progress).writeTo(file);
    } catch (CopiedKeyspace.CallFailed failed) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "no file was made: " + failed.getMessage() + ".",
          failed.reason == HistoryFailure.Reason.COMPACTED
              ? "Stop what compacts the keyspace, such as kube-apiserver, and export again."
              : "Then export again.");
    }
  }
}
