/**
 * Tests authorization: clients with limited permissions, which an admin changes under all faults.
 * The permission model shares no code with the kernel.
 */
package io.apexkv.sim.feature.users;
