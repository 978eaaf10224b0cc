/**
 * Finds damage before anybody needs the damaged bytes.
 *
 * <ul>
 *   <li><em>scrub</em>: a pass over all files of a running node. {@link
 *       io.apexkv.kernel.store.scrub.Scrub} reads them, {@code ScrubPace} says when.
 *   <li>{@code ScrubbedFiles}: the files of one kind. Their owner knows what must be in them, and
 *       repairs them.
 * </ul>
 */
package io.apexkv.kernel.store.scrub;
