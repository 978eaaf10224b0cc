/**
 * Files from the user, and text for the terminal. A printed command line means the same when it is
 * pasted.
 *
 * <ul>
 *   <li>{@link io.apexkv.console.shell.ShellLine}: a command line to paste.
 *   <li>{@link io.apexkv.console.shell.TextInput}: reads text files as people save them.
 *   <li>{@link io.apexkv.console.shell.FileProblem}: why a file can't be used, in words.
 *   <li>{@link io.apexkv.console.shell.Printable}: escapes control characters.
 * </ul>
 */
package io.apexkv.console.shell;
