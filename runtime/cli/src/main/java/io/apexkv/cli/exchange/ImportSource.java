package io.apexkv.cli.exchange;

import io.apexkv.kernel.map.KeyspaceSettings;
import java.io.Closeable;
import java.io.IOException;

/** What an import reads. A <em>place</em> says where something is in it, such as "line 7". */
interface ImportSource extends Closeable {

  /** Takes what a source has, in its order. A place is empty if the key says enough. */
  interface Receiver {
    void key(String place, PlainKey key);

    void keyspace(String place, KeyspaceSettings settings);

    void leftOut(LeftOut what);

    /** Something that the user should know, but that is no loss. */
    void note(String sentence);
  }

  /**
   * Reads all of it.
   *
   * @throws IOException with a sentence for the user, if the rest can't be read
   */
  void read(Receiver receiver) throws IOException;

  /** How much is read, in any unit. */
  long done();

  /** How much there is, in the same unit; 0 if that is not known. */
  long all();
}
