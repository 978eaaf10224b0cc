package io.apexkv.server.disk;

import java.io.IOException;

/** Work on a file that takes so long that the log's writes must come in between. */
interface SlicedWork {

  /** Does the next slice; returns true if that was the last one, and all is durable. */
  boolean step() throws IOException;
}
