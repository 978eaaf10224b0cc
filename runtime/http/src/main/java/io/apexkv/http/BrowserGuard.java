package io.apexkv.http;

import io.apexkv.server.node.NodeSettings;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps foreign web pages from using a node through their visitor's browser. This is not
 * authentication: a program can send any header.
 */
final class BrowserGuard {

  /** A foreign site can point its name at this node (DNS rebinding), but not an IP address. */
  private static final Pattern IP_ADDRESS =
      Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");

  private static final Pattern PORT = Pattern.compile(":\\d{1,5}$");

  private final Set<String> names = new HashSet<>();
  private final boolean admin;

  BrowserGuard(HttpSettings settings, NodeSettings node) {
    admin = settings.admin();
    names.add("localhost");
    names.add(name(node.bind()));
    node.members().forEach(member -> names.add(name(member.address())));
    settings.hosts().forEach(host -> names.add(name(host)));
  }

  private static String name(String host) {
    return PORT.matcher(host).replaceFirst("").toLowerCase(Locale.ROOT);
  }

  void check(HttpCall call) throws HttpRefusal {
    call.setHeader("Cache-Control", "no-store");
    call.setHeader("X-Content-Type-Options", "nosniff");
    call.setHeader("Cross-Origin-Resource-Policy", "same-origin");
    String host = ownHost(call);
    String origin = call.header("Origin");
    boolean ownOrigin =
        origin == null || origin.equals("http://" + host) || origin.equals("https://" + host);
    if (!ownOrigin || isEmbedded(call)) {
      throw new HttpRefusal(
          403,
          "FOREIGN_ORIGIN",
          "The request comes from a foreign web page. Use this node's dashboard, or a program such"
              + " as curl.");
    }
    if (origin != null && !call.isRead() && !admin) {
      throw new HttpRefusal(
          403,
          "READ_ONLY",
          "The dashboard is read-only. To write from a browser, start the node with --admin.");
    }
  }

  private String ownHost(HttpCall call) throws HttpRefusal {
    String host = call.header("Host");
    if (host == null) {
      return ""; // every browser sends one, but not every health check
    }
    String name = name(host);
    if (!names.contains(name) && !IP_ADDRESS.matcher(name).matches()) {
      throw new HttpRefusal(
          403,
          "FOREIGN_HOST",
          "Host is '"
              + name
              + "', expected an IP address, localhost or a name from --peers. To allow the name,"
              + " give it to --http-hosts.");
    }
    return host;
  }

  /** Images and scripts are fetched without an Origin. Any page may link to the dashboard. */
  private static boolean isEmbedded(HttpCall call) {
    String site = call.header("Sec-Fetch-Site");
    return ("cross-site".equals(site) || "same-site".equals(site)) && !call.path().equals("/");
  }
}
