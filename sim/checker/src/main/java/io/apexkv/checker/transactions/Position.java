package io.apexkv.checker.transactions;

import java.util.BitSet;
import java.util.SortedMap;

/**
 * Some submissions are placed, and have left these keys.
 *
 * @param answered the placed ones among the submissions with an answer
 * @param unknown the placed ones among the others
 */
record Position(BitSet answered, BitSet unknown, SortedMap<String, KeyState> keys) {}
