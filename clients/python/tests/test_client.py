"""The dialogues that all clients have to pass, wrong arguments, threads and forks."""

import asyncio
import os
import pathlib
import shlex
import signal
import subprocess
import sys
import threading
import unittest

HERE = pathlib.Path(__file__).resolve().parent
CONFORMANCE = HERE.parents[1] / "conformance"
sys.path[:0] = [str(HERE.parent / "src"), str(CONFORMANCE)]
os.environ["PYTHONPATH"] = str(HERE.parent / "src")

import wire  # noqa: E402
from apexkv import ApexClient, FailedError, Scan, Transaction  # noqa: E402
from cluster import Cluster  # noqa: E402
from store import numbered  # noqa: E402


@unittest.skipIf(os.environ.get("APEX_SERVERS"), "the dialogues bring their own cluster")
class ConformanceTest(unittest.TestCase):
    def test_dialogues(self):
        command = [sys.executable, CONFORMANCE / "run.py", sys.executable, HERE / "driver.py"]
        run = subprocess.run(command, stdout=subprocess.PIPE, text=True)
        self.assertEqual(0, run.returncode, run.stdout)

    def test_the_counter_test_finds_a_write_that_is_applied_twice_or_lost(self):
        def twice(apply):
            return lambda *write: apply(*write) and apply(*write)

        def never(_):
            return lambda command, clauses: (
                (wire.OK, b"") if command == "CAS" else (wire.RESULTS, b"\1" + numbered(1, 1))
            )

        for fault in twice, never:
            cluster, _ = small_cluster(self)
            cluster.apply = fault(cluster.apply)
            driver = "python=" + shlex.join([sys.executable, str(HERE / "driver.py")])
            command = [sys.executable, CONFORMANCE / "counter.py", "127.0.0.1:%d" % cluster.ports[0], driver]
            with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as run:
                give_up = threading.Timer(30, run.stdin.close)
                give_up.start()
                said = run.stdout.read()
                give_up.cancel()
            self.assertRegex(said, r"FAILED python read \d+ where \d+ to \d+ was possible")
            self.assertEqual(1, run.returncode)


def small_cluster(test, **dialogue):
    """The conformance suite's cluster on a thread, and a client of it."""
    cluster = Cluster(dialogue)
    events = asyncio.new_event_loop()
    events.run_until_complete(cluster.start())
    server = threading.Thread(target=events.run_forever, daemon=True)
    server.start()
    test.addCleanup(events.close)
    test.addCleanup(server.join)
    test.addCleanup(events.call_soon_threadsafe, events.stop)
    test.addCleanup(lambda: asyncio.run_coroutine_threadsafe(cluster.stop(), events).result())
    client = ApexClient(",".join("127.0.0.1:%d" % port for port in cluster.ports))
    test.addCleanup(client.close)
    return cluster, client


class ArgumentsTest(unittest.TestCase):
    def setUp(self):
        self.client = ApexClient("127.0.0.1:1", timeout=0.1)
        self.addCleanup(self.client.close)

    def test_wrong_arguments_are_refused_with_a_reason(self):
        for call, error, reason in [
            (lambda: self.client.get(""), ValueError, "a key has 1 to 4096 bytes, not 0"),
            (lambda: self.client.get("ä" * 2049), ValueError, "not 4098"),
            (lambda: self.client.put("k", b"x" * (2**20 + 1)), ValueError, "at most 1048576 bytes"),
            (lambda: self.client.put("k", 1), TypeError, "a value is str or bytes, not int"),
            (lambda: ApexClient("nowhere"), ValueError, "expected host:port"),
            (lambda: ApexClient("127.0.0.1:7001", timeout=0), ValueError, "positive"),
            (lambda: self.client.put("k", "v", 0), ValueError, "a time to live is in seconds, above 0"),
            (lambda: self.client.compare_and_set("k", 5, "6"), TypeError, "a value is str or bytes, not int"),
            (lambda: self.client.compare_and_set("k", b"x" * 2**20, b"y" * 2**20), ValueError, "at most 2 MiB"),
            (lambda: self.client.compare_and_set_version("k", 0, "v"), ValueError, "a version is 1 to"),
            (lambda: self.client.increment("k", 2**63), ValueError, "a delta is"),
            (lambda: self.client.transact(Transaction()), ValueError, "1 to 64 comparisons and operations, not 0"),
            (lambda: Transaction().get("k").if_absent("k"), ValueError, "comparisons come before"),
            (lambda: self.client.scan(limit=0), ValueError, "a limit is 1 to"),
            (lambda: self.client.watch("k", window=63), ValueError, "a window is 64 to"),
            (lambda: self.client.lock("k", 0.01), ValueError, "0.1 seconds to a day"),
        ]:
            with self.subTest(reason), self.assertRaisesRegex(error, reason):
                call()

    def test_a_cluster_that_is_not_there_fails_in_time_and_says_why(self):
        with self.assertRaisesRegex(FailedError, "TIMEOUT.*127.0.0.1:1.*refused"):
            self.client.get("k")

    def test_a_closed_client_refuses(self):
        self.client.close()
        self.client.close()
        with self.assertRaisesRegex(FailedError, "CLOSED"):
            self.client.get("k")


class NativeTest(unittest.TestCase):
    """What the dialogues do not reach, because it is Python's own."""

    def setUp(self):
        self.cluster, self.client = small_cluster(self, groups=2)

    def test_text_gives_text_and_bytes_give_bytes(self):
        self.client.put("k", "ä")
        self.assertEqual((["k"], [b"k"]), (list(self.client.keys("")), list(self.client.keys(b""))))
        self.assertEqual("ä", self.client.get_and_set("k", "b"))
        self.assertEqual(b"b", self.client.get_and_set("k", b"c"))

    def test_a_time_to_live_is_rounded_up_but_not_for_the_error_of_a_float(self):
        for seconds, expected in (0.0000001, 0.001), (0.0011, 0.002), (4.009, 4.009):
            self.client.put("k", "v", seconds)
            self.assertEqual(expected, self.client.time_to_live("k"))

    def test_pages_of_one_group(self):
        for n in range(3):
            self.client.put("{a}%d" % n, "v")
        scan = Scan("{a}", backwards=True, limit=2)
        (group,) = self.client.groups(scan)
        first = self.client.scan_page(group, scan)
        last = self.client.scan_page(group, scan.after(first))
        self.assertEqual([[b"{a}2", b"{a}1"], [b"{a}0"]], [[item.key for item in page.items] for page in (first, last)])
        self.assertIsNone(scan.after(last))
        with self.assertRaisesRegex(FailedError, "WRONG_GROUP"):
            self.client.scan_page(99, scan)

    def test_a_callback_cannot_wait_for_the_cluster(self):
        self.cluster.faults.append({"on": "GET", "do": "silence"})
        pending, errors = self.client.get_async("k"), []

        def callback(_):
            with self.assertRaises(RuntimeError) as caught:
                self.client.put("k", "v")
            errors.append(caught.exception)

        pending.add_done_callback(callback)
        self.client.close()
        self.assertIn("must not wait", str(errors[0]))

    def test_the_loop_over_a_watch_ends_when_the_watch_or_its_client_is_closed(self):
        for close in lambda watch: watch.close(), lambda watch: self.client.close():
            watch = self.client.watch("k")
            threading.Thread(target=close, args=(watch,)).start()
            self.assertEqual([], list(watch))

    def test_a_watch_refuses_a_start_that_does_not_fit(self):
        for after, error, reason in [
            (3, ValueError, "needs a position"),
            ("3", ValueError, "such as 1:57,2:13"),
            ("7:3", FailedError, "the position lacks group 10"),
        ]:
            with self.subTest(reason), self.assertRaisesRegex(error, reason):
                self.client.watch("k", prefix=True, after=after)

    def test_a_position_names_its_cluster_as_in_the_other_clients(self):
        self.cluster.id = 0xEBF2590718BE0A3C7DE1AD55415E0D2B
        with self.client.watch("", prefix=True, after="7:0,10:0+2") as watch:
            self.assertEqual("7:0,10:0+2@da8f260d", watch.position())

    def test_to_close_a_fenced_client_does_nothing(self):
        with self.client.lock("{a}lock") as lock, lock.fenced() as fenced:
            fenced.put("{a}k", "v")
        self.assertEqual(["{a}k"], list(self.client.keys("")))


@unittest.skipUnless(hasattr(os, "fork"), "needs fork")
class ForkTest(unittest.TestCase):
    """A client that was made before a fork: gunicorn --preload, multiprocessing."""

    def test_a_child_uses_connections_and_sessions_of_its_own(self):
        cluster, client = small_cluster(self, nodes=2, leader=2)
        client.put("parent", "before")
        child = self.fork(lambda: client.put("child", client.get("parent")))
        self.assertEqual(0, os.waitpid(child, 0)[1])
        client.put("parent", "after")
        self.assertEqual(["PUT parent before", "PUT child before", "PUT parent after"], cluster.applied)
        self.assertEqual(2, cluster.last_session)

    def test_a_closed_client_is_closed_in_a_child_too(self):
        client = ApexClient("127.0.0.1:1")
        client.close()

        def in_child():
            with self.assertRaisesRegex(FailedError, "CLOSED"):
                client.get("k")

        self.assertEqual(0, os.waitpid(self.fork(in_child), 0)[1])

    def fork(self, in_child):
        child = os.fork()
        if child == 0:
            signal.alarm(10)  # ends it if it hangs
            status = 1
            try:
                in_child()
                status = 0
            finally:
                os._exit(status)
        return child


if __name__ == "__main__":
    unittest.main()
