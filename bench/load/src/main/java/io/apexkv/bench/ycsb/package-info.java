/**
 * The interface between {@code apex bench ycsb} and the Yahoo! Cloud Serving Benchmark (Cooper et
 * al., SoCC 2010). YCSB itself and the client libraries are in the module {@code bench/ycsb}, which
 * implements {@link io.apexkv.bench.ycsb.YcsbClient}.
 */
package io.apexkv.bench.ycsb;
