/**
 * A disk that does exactly what the disk contract promises, and no more.
 *
 * <ul>
 *   <li>It keeps all content twice. <em>Live</em> is what a read returns, and <em>durable</em> is
 *       what is left after the worst crash ({@link io.apexkv.sim.disk.SimFile}).
 *   <li>If a node crashes, random choices decide about its operations in flight ({@link
 *       io.apexkv.sim.disk.SimDiskOperation}). Each 512-byte sector of a write is written or not. A
 *       file that was being created or deleted is there or not, with any content.
 *   <li>Checks can read the <em>durable image</em> of a node at any time ({@link
 *       io.apexkv.sim.disk.DurableImage}), without asking the kernel.
 *   <li>A fault can <em>damage</em> a {@linkplain io.apexkv.sim.disk.SiteLocator site} of the disk.
 *       Only the node sees that. The durable image stays what was written ({@link
 *       io.apexkv.sim.disk.DiskDamage}).
 * </ul>
 */
package io.apexkv.sim.disk;
