package io.apexkv.tools.chaos;

/**
 * The outcomes of a run's operations.
 *
 * @param acknowledged operations with the outcome OK, without the final reads
 * @param writes acknowledged writes
 * @param failed operations that were certainly not applied
 * @param unknown operations without a definite outcome, left open in the history
 * @param keysRead final reads that succeeded
 */
record RunCounts(long acknowledged, long writes, long failed, long unknown, int keysRead) {}
