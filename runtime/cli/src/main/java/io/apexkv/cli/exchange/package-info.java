/**
 * Export and import of keys, as the JSON lines of {@code docs/guides/export.md}. Everything
 * streams: no class holds more than one batch of keys.
 *
 * <ul>
 *   <li>A {@link io.apexkv.cli.exchange.PortableEntry} is a key with its value, expiry and
 *       keyspace. {@link io.apexkv.cli.exchange.ExportFormat} writes it as a line.
 *   <li><em>Export</em>: {@link io.apexkv.cli.exchange.ExportCommand} scans each keyspace. {@link
 *       io.apexkv.cli.exchange.ExpiryReader} adds the expiry. The lines go to an {@link
 *       io.apexkv.cli.exchange.ExportOutput}.
 *   <li><em>Import</em>: {@link io.apexkv.cli.exchange.ImportCommand} reads an {@link
 *       io.apexkv.cli.exchange.ImportSource}, which is a {@link io.apexkv.cli.exchange.JsonSource}
 *       or a {@link io.apexkv.cli.exchange.RedisSource}. {@link io.apexkv.cli.exchange.Importer}
 *       validates each key, and {@link io.apexkv.cli.exchange.ImportPipeline} sends it. {@link
 *       io.apexkv.cli.exchange.ImportReport} reports skipped items.
 * </ul>
 */
package io.apexkv.cli.exchange;
