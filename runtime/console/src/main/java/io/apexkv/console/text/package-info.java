/**
 * How the command line looks: what commands share when they write for people and for programs.
 *
 * <ul>
 *   <li>{@link io.apexkv.console.text.Screen}: where output goes, whether a person looks at it, and
 *       whether it may be coloured.
 *   <li>{@link io.apexkv.console.text.Style}: the few ways in which text stands out.
 *   <li>{@link io.apexkv.console.text.Table}: aligned columns.
 *   <li>{@link io.apexkv.console.text.ProgressLine}: one line that says what the command waits for.
 *   <li>{@link io.apexkv.console.text.Amounts}: bytes, times and shares as a person reads them.
 *   <li>{@link io.apexkv.console.text.JsonLine}: the same facts for a program.
 *   <li>{@link io.apexkv.console.text.ControlCharacterFilter}: escapes control characters in all
 *       output.
 * </ul>
 */
package io.apexkv.console.text;
