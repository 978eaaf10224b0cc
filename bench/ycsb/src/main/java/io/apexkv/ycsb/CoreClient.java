package io.apexkv.ycsb;

import io.apexkv.bench.ycsb.YcsbClient;
import io.apexkv.bench.ycsb.YcsbWorkload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import site.ycsb.Client;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Workload;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;
import site.ycsb.workloads.CoreWorkload;

/** Runs YCSB's {@link CoreWorkload} on the bindings of one system. */
public final class CoreClient implements YcsbClient {

  /** As in YCSB's files. It limits no run here, but tells workload E how many records to expect. */
  private static final String OPERATION_COUNT = "1000";

  /** The provider that {@code ServiceLoader} finds. */
  public static final class Connector implements YcsbClient.Factory {

    @Override
    public YcsbClient connect(String system, String servers, int threads) throws IOException {
      Properties properties = new Properties();
      Measurements.setProperties(properties);
      CoreClient client = new CoreClient();
      try {
        for (int thread = 0; thread < threads; thread++) {
          Binding binding = binding(system);
          properties.setProperty(binding.serversProperty, servers);
          binding.setProperties(properties);
          binding.init();
          client.bindings.add(binding);
        }
      } catch (DBException failed) {
        client.close();
        throw new IOException(failed.getMessage(), failed);
      }
      return client;
    }

    private static Binding binding(String system) {
      return switch (system) {
        case "apexkv" -> new ApexBinding();
        case "etcd" -> new EtcdBinding();
        case "redis", "redis-async" -> new RedisBinding();
        default -> throw new IllegalArgumentException("there is no binding for " + system);
      };
    }
  }

  private final List<Binding> bindings = new ArrayList<>();
  private final AtomicLong records = new AtomicLong();

  private CoreClient() {}

  @Override
  public List<Runnable> inserts() throws IOException {
    String next = Long.toString(records.get());
    Workload workload = workload(Map.of(Workload.INSERT_START_PROPERTY, next), 0);
    return tasks(store -> workload.doInsert(store, null));
  }

  @Override
  public List<Runnable> operations(YcsbWorkload kind) throws IOException {
    Workload workload = workload(kind.properties(), records.get());
    return tasks(store -> workload.doTransaction(store, null));
  }

  /**
   * @param records 0 stands for any number
   */
  private static Workload workload(Map<String, String> settings, long records) throws IOException {
    Properties properties = new Properties();
    properties.putAll(settings);
    properties.setProperty(Client.RECORD_COUNT_PROPERTY, Long.toString(records));
    properties.setProperty(Client.OPERATION_COUNT_PROPERTY, OPERATION_COUNT);
    Workload workload = new CoreWorkload();
    try {
      workload.init(properties);
    } catch (WorkloadException refused) {
      throw new IOException(refused.getMessage(), refused);
    }
    return workload;
  }

  private List<Runnable> tasks(Consumer<DB> operation) {
    List<Runnable> tasks = new ArrayList<>();
    for (Binding binding : bindings) {
      DB store = new StrictBinding(binding, records);
      tasks.add(() -> operation.accept(store));
    }
    return tasks;
  }

  @Override
  public void close() {
    bindings.forEach(Binding::cleanup);
  }
}
