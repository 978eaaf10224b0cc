/**
 * The work of {@code apex bench etcd} that is no plain load: lists, watchers, Kubernetes' objects
 * and a long history. Each class works on one store, and checks every answer.
 */
package io.apexkv.bench.etcd;
