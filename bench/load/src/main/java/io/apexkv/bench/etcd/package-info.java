/**
 * Workloads of {@code apex bench etcd} beyond plain gets and puts: lists, watches, Kubernetes
 * objects and a long history. Each class runs against one store, and verifies every response.
 */
package io.apexkv.bench.etcd;
