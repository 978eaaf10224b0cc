package io.apexkv.etcd.service;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Executors for blocking work, which must stay off the services' thread. */
final class WorkerThread {

  private WorkerThread() {}

  /** Runs tasks in order, on a thread that exits when idle. So it needs no shutdown. */
  static Executor named(String name) {
    return new ThreadPoolExecutor(
        0,
        1,
        1,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        Thread.ofPlatform().daemon().name(name).factory());
  }
}
