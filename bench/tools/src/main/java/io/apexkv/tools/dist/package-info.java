/**
 * {@code apex dist}: the release archives, and the clients' packages.
 *
 * <ul>
 *   <li><b>release</b>: a folder that runs without the repository: launchers, jars, a Java runtime,
 *       a licence and a page to read. {@link io.apexkv.tools.dist.ReleaseFiles} says what is in it
 *       and where in the repository that comes from.
 *   <li><b>package</b>: a client as pip, npm or cargo installs it ({@link
 *       io.apexkv.tools.dist.ClientPackage}).
 *   <li><b>notices</b>: the licences of the libraries in a release ({@link
 *       io.apexkv.tools.dist.Notices}).
 *   <li><b>reproducible</b>: the same files always make the same bytes. {@link
 *       io.apexkv.tools.dist.TarGz} writes the same time and owner for every file, and the files
 *       are sorted.
 * </ul>
 */
package io.apexkv.tools.dist;
