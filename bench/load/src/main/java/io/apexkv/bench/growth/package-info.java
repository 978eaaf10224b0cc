/** The data sets and requests of {@code apex bench growth}, and how their cost is measured. */
package io.apexkv.bench.growth;
