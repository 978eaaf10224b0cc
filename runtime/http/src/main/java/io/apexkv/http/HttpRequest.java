package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import java.io.InputStream;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import org.apache.hc.core5.http.Header;

/**
 * An HTTP request whose headers have been read.
 *
 * @param uri always has a path
 * @param isHttp10 whether it is HTTP/1.0, which has no chunked encoding
 */
record HttpRequest(
    String method, URI uri, boolean isHttp10, List<Header> headers, InputStream body) {

  /** The placeholder for a malformed request. Its connection is closed after the response. */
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

  /** Whether a list-valued header contains this token. */
  boolean hasToken(String name, String token) {
    String list = header(name);
    return list != null
        && Arrays.stream(list.split("[,;]", -1))
            .map(String::strip)
            .anyMatch(token::equalsIgnoreCase);
  }

  boolean wantsKeepAlive() {
    return isHttp10 ? hasToken("Connection", "keep-alive") : !hasToken("Connection", "close");
  }
}
