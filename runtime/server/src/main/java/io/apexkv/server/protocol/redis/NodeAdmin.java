package io.apexkv.server.protocol.redis;

import io.apexkv.server.meter.HistoryTraffic;
import io.apexkv.server.tls.CertificateExpiry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The subcommands of APEXKV, which the command line and the etcd endpoint send to a node. They
 * concern the process and its files, which the kernel does not know. Called on the event loop.
 */
public interface NodeAdmin {

  /** Starts or polls the checkpoint named after this time. Returns its path once it is durable. */
  Optional<Path> checkpoint(Instant time) throws IOException;

  /** The certificates on which clients depend. */
  List<CertificateExpiry> certificates();

  /** Replaces what an etcd endpoint has reported of its certificates. */
  void reportEndpoint(String endpoint, List<CertificateExpiry> certificates);

  EndpointRegistry endpoints();

  /** The requests of this node's clients to each history keyspace. */
  List<HistoryTraffic> historyTraffic();
}
