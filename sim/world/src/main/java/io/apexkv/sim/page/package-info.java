/**
 * Shows a run, or a recorded history, as one page for a browser. The page needs no network. It is
 * the fastest way to understand a failure.
 *
 * <ul>
 *   <li>A {@link io.apexkv.sim.page.RunRecorder} watches a run and writes down what happened to
 *       nodes, frames and operations, as {@link io.apexkv.sim.page.Rows} of plain numbers.
 *   <li>{@link io.apexkv.sim.page.RecordedRun} is a run with its recorder. {@link
 *       io.apexkv.sim.page.RunPage} makes the data of a page from a run, and {@link
 *       io.apexkv.sim.page.HistoryPage} from a history. {@link io.apexkv.sim.page.PageTemplate}
 *       makes the page from that data.
 *   <li>{@link io.apexkv.sim.page.RequestLog} captures every client's requests and responses on the
 *       network, and decodes them into text.
 *   <li>The <em>focus</em> ({@link io.apexkv.sim.page.Focus}) is what a failure is about: a group,
 *       a key, an operation, a moment. If there is too much for a page, it keeps what is near that
 *       moment.
 *   <li>The <em>story</em> ({@link io.apexkv.sim.page.Story}) tells in words what happened before.
 *   <li>The script is in resources beside these classes. All text on a canvas goes through {@code
 *       labels.js}, which lets none overlap. Red means that a check failed, and nothing else.
 * </ul>
 *
 * <p>Watching changes nothing: a run has the same trace hash with a recorder and without.
 */
package io.apexkv.sim.page;
