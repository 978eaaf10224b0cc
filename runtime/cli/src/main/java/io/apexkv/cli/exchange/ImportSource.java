package io.apexkv.cli.exchange;

import io.apexkv.kernel.map.KeyspaceSettings;
import java.io.Closeable;
import java.io.IOException;

/** The input of an import. A <em>location</em> is a position in the input, such as "line 7". */
interface ImportSource extends Closeable {

  /** Receives a source's items in order. The location is empty if the key identifies the item. */
  interface Receiver {
    void key(String location, PortableEntry key);

    void keyspace(String location, KeyspaceSettings settings);

    void skipped(SkippedItem what);

    /** A notice for the user that implies no data loss. */
    void note(String sentence);
  }

  /**
   * Reads the entire source.
   *
   * @throws IOException with a user-facing message, if the rest can't be read
   */
  void read(Receiver receiver) throws IOException;

  /** How much is read, in any unit. */
  long done();

  /** The total size, in the unit of {@link #done}; 0 if unknown. */
  long all();
}
