package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import java.io.InputStream;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import org.apache.hc.core5.http.Header;

/**
 * A request whose head has been read.
 *
 * @param uri has a path
 * @param isOld whether it is HTTP 1.0, which has no chunks
 */
record HttpRequest(String method, URI uri, boolean isOld, List<Header> headers, InputStream body) {

  /** Stands for one that is not valid HTTP. Its connection is closed after the answer. */
  static final HttpRequest UNREADABLE =
      new HttpRequest("GET", URI.create("/"), true, List.of(), InputStream.nullInputStream());

  /** A repeated header is returned as one list, so that no part of it is ignored. */
  @Nullable
  String header(String name) {
    String all = null;
    for (Header header : headers) {
      if (header.getName().equalsIgnoreCase(name)) {
        all = all == null ? header.getValue() : all + ", " + header.getValue();
      }
    }
    return all;
  }

  /** Whether a header, which is a list, has this word. */
  boolean lists(String name, String word) {
    String list = header(name);
    return list != null
        && Arrays.stream(list.split("[,;]", -1))
            .map(String::strip)
            .anyMatch(word::equalsIgnoreCase);
  }

  boolean wantsToStayConnected() {
    return isOld ? lists("Connection", "keep-alive") : !lists("Connection", "close");
  }
}
