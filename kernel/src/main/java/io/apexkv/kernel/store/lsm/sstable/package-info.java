/**
 * The SSTable format: data blocks, a two-level index with Bloom filters, and a secondary index.
 * {@code TableBuilder} writes a table, {@code TableIterator} decodes it sequentially, and {@code
 * SsTable} is its metadata. The bytes are specified in {@code docs/reference/disk-format.md}.
 */
package io.apexkv.kernel.store.lsm.sstable;
