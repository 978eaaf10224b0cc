/**
 * Presents benchmark results.
 *
 * <ul>
 *   <li>{@code ReportOptions} chooses the formats: {@code ReportTables} and {@code LatencyPicture}
 *       for a terminal, {@code ReportJson} for programs, and {@code ReportPng} for charts.
 *   <li>{@code BenchmarkPage} writes each {@code FigureTable} into the manual.
 * </ul>
 */
package io.apexkv.bench.report;
