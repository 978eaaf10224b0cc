/**
 * Clients with few rights, and an admin who changes these rights under all faults. The model of
 * rights shares no code with the kernel.
 */
package io.apexkv.sim.feature.users;
