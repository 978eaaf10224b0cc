/**
 * Keys in and out, as the JSON lines of {@code docs/guides/export.md}. Everything streams: no class
 * holds more than one batch of keys.
 *
 * <ul>
 *   <li>A {@link io.apexkv.cli.exchange.PlainKey} is a key with its value, expiry and keyspace.
 *       {@link io.apexkv.cli.exchange.ExportFormat} writes it as a line.
 *   <li><em>Out</em>: {@link io.apexkv.cli.exchange.ExportCommand} scans each keyspace. {@link
 *       io.apexkv.cli.exchange.ExpiryReader} adds what a scan does not tell. The lines go to an
 *       {@link io.apexkv.cli.exchange.ExportOutput}.
 *   <li><em>In</em>: {@link io.apexkv.cli.exchange.ImportCommand} reads an {@link
 *       io.apexkv.cli.exchange.ImportSource}, which is a {@link io.apexkv.cli.exchange.JsonSource}
 *       or a {@link io.apexkv.cli.exchange.RedisSource}. {@link io.apexkv.cli.exchange.ImportRun}
 *       checks each key, and {@link io.apexkv.cli.exchange.ImportWrites} sends it. What is not
 *       imported is <em>left out</em>, and {@link io.apexkv.cli.exchange.ImportReport} names it.
 * </ul>
 */
package io.apexkv.cli.exchange;
