// Where a node's disk space is, as a bar with a legend.
import { bytes, element } from "./text.js";

const LABELS = { live: "live data", log: "log files" };

/**
 * The bar leaves out the free space, which would hide everything else on a large disk.
 * @param {Record<string, number>} [parts] The bytes of each part. Missing if the node has not reported them.
 * @returns {HTMLElement[]}
 */
export function diskUsage(parts = {}) {
  const used = Object.entries(parts).filter(([name]) => name !== "free");
  if (used.length === 0) return [];
  const segments = used.map(([name, size]) => {
    const segment = element("span", `disk-${name}`);
    segment.style.flexGrow = String(size);
    return segment;
  });
  const legend = used.map(([name, size]) =>
    element("small", `disk-${name}`, `${LABELS[name] ?? name} ${bytes(size)}`));
  const total = used.reduce((sum, [, size]) => sum + size, 0);
  const title = element("p", "", element("small", "", `Disk: ${bytes(total)} used or reserved`));
  return [title, element("p", "disk-bar", ...segments), element("p", "disk-legend", ...legend)];
}
