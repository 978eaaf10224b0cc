"""Tests on a real cluster. They hold while its leaders are killed: .ci/clients does that."""

import contextlib
import io
import os
import pathlib
import re
import sys
import time
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor

PACKAGE = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(PACKAGE / "src"))

from apexkv import ApexClient, FencedError, ReadFrom  # noqa: E402

SERVERS = os.environ.get("APEX_SERVERS")
SECONDS = float(os.environ.get("APEX_SECONDS", "5"))
TIMEOUT = 30


@unittest.skipUnless(SERVERS, "APEX_SERVERS=HOST:PORT,... names a real cluster")
class ReadmeTest(unittest.TestCase):
    def test_each_example_prints_what_its_comments_say(self):
        examples = re.findall(r"```python\n(.*?)```", (PACKAGE / "README.md").read_text("utf-8"), re.DOTALL)
        self.assertEqual(7, len(examples))
        for example in examples:
            if '"carts"' in example and not os.environ.get("APEX_CARTS"):
                continue
            example = example.replace('"127.0.0.1", 7001', "%r, timeout=%d" % (SERVERS, TIMEOUT))
            with self.subTest(example), ApexClient(SERVERS, timeout=TIMEOUT) as client:
                with contextlib.redirect_stdout(io.StringIO()) as printed:
                    exec(example, {"client": client})
                said = [line for comment in re.findall(r"  # (.*)", example) for line in comment.split(", then: ")]
                self.assertEqual(said, [line for line in printed.getvalue().splitlines() if "µs p99" not in line])


@unittest.skipUnless(SERVERS, "APEX_SERVERS=HOST:PORT,... names a real cluster")
class CountingTest(unittest.TestCase):
    """Each test counts for a third of the time."""

    def setUp(self):
        self.client = ApexClient(SERVERS, timeout=TIMEOUT)
        self.addCleanup(self.client.close)
        self.name = "python-" + uuid.uuid4().hex

    def repeat(self, threads, step):
        """Lets threads repeat a step; returns all its results."""
        end = time.monotonic() + SECONDS / 3

        def work(thread):
            results = [step(thread)]
            while time.monotonic() < end:
                results.append(step(thread))
            return results

        with ThreadPoolExecutor(threads) as pool:
            return [result for results in pool.map(work, range(threads)) for result in results]

    def test_no_addition_is_lost_or_applied_twice(self):
        def add(thread):
            if thread % 2:
                return self.client.increment(self.name)
            while True:
                item = self.client.get_item(self.name)
                if self.client.compare_and_set_version(self.name, item.version, str(int(item.text) + 1)):
                    return int(item.text) + 1
                time.sleep(0.001)

        self.client.put(self.name, "0")
        sums = self.repeat(4, add)
        self.assertEqual(list(range(1, len(sums) + 1)), sorted(sums))
        self.assertEqual(str(len(sums)), self.client.reading(ReadFrom.ANY_REPLICA).get(self.name))

    def test_a_counter_under_a_lock_has_each_number_once_and_tokens_grow(self):
        counter = "{%s}:counter" % self.name

        def add(_):
            with self.client.lock("{%s}:lock" % self.name) as lock:
                number = int(self.client.get(counter) or 0) + 1
                lock.fenced().put(counter, str(number))
            with self.assertRaises(FencedError):
                lock.fenced().put(counter, "0")
            return number, lock.token

        numbers, tokens = zip(*sorted(self.repeat(3, add)))
        self.assertEqual(tuple(range(1, len(numbers) + 1)), numbers)
        self.assertEqual(sorted(set(tokens)), list(tokens))

    def test_a_prefix_is_read_at_one_moment_and_deleted(self):
        keys = ["%s:%04d" % (self.name, n) for n in range(700)]
        for put in [self.client.put_async(key, key) for key in keys]:
            put.result()
        self.assertEqual(keys, [item.text for item in self.client.scan_atomic(self.name)])
        self.assertRaises(ValueError, self.client.delete_prefix, "")
        self.assertRaises(ValueError, self.client.delete_range, keys[0], "")
        self.assertEqual(700, self.client.delete_prefix(self.name))
        self.assertEqual([], self.client.scan_atomic(self.name))

    def test_a_watch_sees_each_change_once_and_in_order(self):
        keys = ["%s:%d" % (self.name, n) for n in range(6)]  # in several groups, if the cluster has them

        def follow(watch):
            seen, ended = dict.fromkeys(keys, 0), 0
            while ended < len(keys):
                event = watch.next(TIMEOUT)
                self.assertEqual(seen[event.key_text], int(event.previous or 0))
                if event.value:
                    seen[event.key_text] += 1
                    self.assertEqual(seen[event.key_text], int(event.value))
                else:
                    ended += 1
            return seen

        with ThreadPoolExecutor(1) as pool, self.client.watch(
            self.name, prefix=True, with_previous=True, window_bytes=4096
        ) as watch:
            seen = pool.submit(follow, watch)
            self.repeat(2, lambda thread: [self.client.increment(key) for key in keys[thread::2]])
            scanned = {item.key_text: int(item.text) for item in self.client.scan(self.name)}
            for key in keys:
                self.client.delete(key)
            self.assertEqual(scanned, seen.result())


if __name__ == "__main__":
    unittest.main()
