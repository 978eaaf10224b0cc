"""The dialogues that all clients have to pass, wrong arguments, threads and forks."""

import asyncio
import collections
import gc
import os
import pathlib
import shlex
import signal
import socket
import subprocess
import sys
import threading
import unittest
import weakref
from unittest import mock

HERE = pathlib.Path(__file__).resolve().parent
CONFORMANCE = HERE.parents[1] / "conformance"
sys.path[:0] = [str(HERE.parent / "src"), str(CONFORMANCE)]
os.environ["PYTHONPATH"] = str(HERE.parent / "src")

import counter  # noqa: E402
import wire  # noqa: E402
from apexkv import ApexClient, FailedError, Scan, Transaction  # noqa: E402
from apexkv.names import Names  # noqa: E402
from apexkv.state import Call, Group, Session, Settings  # noqa: E402
from apexkv.writes import Writes  # noqa: E402
from cluster import Cluster  # noqa: E402
from store import numbered  # noqa: E402

FORGETFUL_DRIVER = """
import driver
from apexkv.core import Core

def lost(core, link, calls, why, original=Core.lost):
    for call in calls:
        if call.session is not None:
            core.groups[call.group].session = call.session = None
            call.group = 0
    original(core, link, calls, why)

Core.lost = lost
driver.main()
"""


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
            self.assert_counter_fails(cluster, "driver.py")

    def test_the_counter_test_finds_a_client_that_retries_under_a_new_session(self):
        cluster, _ = small_cluster(self, faults=[{"on": "COMMAND", "do": "apply-and-close", "after": 1}] * 50)
        self.assert_counter_fails(cluster, "-c", FORGETFUL_DRIVER)

    def test_the_counter_test_fails_if_no_addition_met_a_kill(self):
        client = mock.Mock(under_way=0, met_kill=0, reads=1, additions=collections.Counter(OK=1))
        client.read = client.work = client.read_finally = mock.AsyncMock()

        async def with_kill():
            has_died = asyncio.Event()

            def die(_, writer):
                server.close()
                writer.close()

            async def notice(*parts):
                task = asyncio.create_task(notice_kills(*parts))
                while not parts[-1]:
                    await asyncio.sleep(0.01)
                task.cancel()
                has_died.set()

            server = await asyncio.start_server(die, "127.0.0.1", 0)
            client.work = lambda *_: asyncio.wait_for(has_died.wait(), 10)
            with mock.patch("counter.notice_kills", notice), mock.patch("counter.os"), mock.patch("builtins.print"):
                await counter.count("127.0.0.1:%d" % server.sockets[0].getsockname()[1], [client])

        notice_kills = counter.notice_kills
        with self.assertRaisesRegex(counter.Broken, "no addition met one of the 1 kills"):
            asyncio.run(with_kill())

    def assert_counter_fails(self, cluster, *driver):
        named = "python=" + shlex.join([sys.executable, *driver])
        command = [sys.executable, CONFORMANCE / "counter.py", "127.0.0.1:%d" % cluster.ports[0], named]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, cwd=HERE) as run:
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
            (lambda: self.client.keyspace(""), ValueError, "a keyspace's name has 1 to 32 bytes, not 0"),
            (lambda: self.client.keyspace("carts").get("k" * 4091), ValueError, "1 to 4090 bytes"),
            (lambda: self.client.fenced("l", 1).keyspace("carts"), ValueError, "can't check a fencing token"),
            (lambda: self.client.scan(limit=0), ValueError, "a limit is 1 to"),
            (lambda: self.client.watch("k", window_bytes=63), ValueError, "a window is 64 to"),
            (lambda: self.client.lock("k", 0.01), ValueError, "0.1 seconds to a day"),
        ]:
            with self.subTest(reason), self.assertRaisesRegex(error, reason):
                call()

    def test_a_cluster_that_is_not_there_fails_in_time_and_says_why(self):
        with self.assertRaisesRegex(FailedError, "TIMEOUT.*127.0.0.1:1.*refused"):
            self.client.get("k")

    def test_a_secret_needs_tls_or_a_seed_on_loopback(self) -> None:
        with self.assertRaisesRegex(ValueError, "allow_plain_text"):
            ApexClient("192.0.2.1:7001", user="u", password="p")
        ApexClient("192.0.2.1:7001", token="t", allow_plain_text=True).close()
        ApexClient("192.0.2.1:7001,localhost:1", token="t").close()

    def test_a_secret_does_not_follow_a_name_beyond_loopback(self) -> None:
        remote = socket.getaddrinfo("192.0.2.1", 7001, type=socket.SOCK_STREAM)
        with (
            ApexClient("localhost:1", token="t", timeout=1) as client,
            mock.patch("socket.getaddrinfo", return_value=remote),
            self.assertRaisesRegex(FailedError, "allow_plain_text"),
        ):
            client.get("k")

    def test_a_closed_client_refuses(self):
        self.client.close()
        self.client.close()
        with self.assertRaisesRegex(FailedError, "CLOSED"):
            self.client.get("k")


class WritesTest(unittest.TestCase):
    def test_slow_writes_are_not_replaced_and_fast_ones_widen_the_window_again(self):
        sent, group = [], Group()
        group.session = Session(1, 1024, 600, 0)
        core = mock.Mock(groups={1: group}, settings=Settings(), is_closed=False, dispatch=sent.append)
        core.timers.now, writes = 1, Writes(core)
        for n in range(2000):
            call = Call(0, is_write=True)
            call.group, call.first_sent_at = 1, 0 if n < 1024 else 1
            writes.add(call)
        for _ in range(1024):
            writes.withdraw(sent.pop(0))
        self.assertEqual(64, len(sent))
        writes.withdraw(sent.pop(0))
        self.assertEqual(65, len(sent))


class NativeTest(unittest.TestCase):
    """What the dialogues do not reach, because it is Python's own."""

    def setUp(self):
        self.cluster, self.client = small_cluster(self, groups=2)

    def test_text_gives_text_and_bytes_give_bytes(self):
        self.client.put("k", "ä")
        self.assertEqual((["k"], [b"k"]), (list(self.client.keys("")), list(self.client.keys(b""))))
        self.assertEqual("ä", self.client.get_and_set("k", "b"))
        self.assertEqual(b"b", self.client.get_and_set("k", b"c"))

    def test_get_and_set_raises_nothing_after_it_has_set_the_key(self):
        self.client.put("k", b"\xff")
        self.assertEqual(b"\xff", self.client.get_and_set("k", "new").encode("utf-8", "surrogateescape"))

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

    def test_the_loop_over_a_watch_raises_when_its_login_is_revoked(self) -> None:
        watch = self.client.watch("k")
        self.cluster.refusing = {1, 2, 3}
        with self.assertRaisesRegex(FailedError, "^REFUSED"):
            list(watch)

    def test_a_watch_refuses_a_start_that_does_not_fit(self):
        for after, error, reason in [
            (3, ValueError, "needs a position"),
            ("3", ValueError, "such as 1:57,2:13"),
            ("7:3", FailedError, "the position lacks group 10"),
        ]:
            with self.subTest(reason), self.assertRaisesRegex(error, reason):
                self.client.watch("k", prefix=True, after=after)

    def test_a_position_is_not_called_foreign_by_a_node_that_does_not_know_its_cluster_yet(self):
        with self.client.watch("k") as watch:
            position = watch.position()
        self.cluster.unsure = {1, 2, 3}
        self.client._timeout = 0.1
        with self.assertRaisesRegex(FailedError, "no node knows yet"):
            self.client.watch("k", after=position)

    def test_a_position_names_its_cluster_as_in_the_other_clients(self):
        self.cluster.id = 0xEBF2590718BE0A3C7DE1AD55415E0D2B
        with self.client.watch("", prefix=True, after="7:0,10:0+2@da8f260d") as watch:  # of an older client
            self.assertEqual("7:0,10:0+2@4aa32225", watch.position())

    def test_to_close_a_fenced_client_does_nothing(self):
        with self.client.lock("{a}lock") as lock, lock.fenced() as fenced:
            fenced.put("{a}k", "v")
        self.assertEqual(["{a}k"], list(self.client.keys("")))


class ProcessTest(unittest.TestCase):
    """Threads, memory, signals and names."""

    def setUp(self):
        self.cluster, self.client = small_cluster(self)
        self.address = "127.0.0.1:%d" % self.cluster.ports[0]

    def connect(self, address=None, **options):
        client = ApexClient(address or self.address, **options)
        self.addCleanup(client.close)
        return client

    def assert_ends(self, work):
        thread = threading.Thread(target=work, daemon=True)
        thread.start()
        thread.join(10)
        self.assertFalse(thread.is_alive())

    def test_a_renewal_passes_a_full_window_and_the_limit_of_pending_requests(self):
        client = self.connect(timeout=600, attempt_timeout=600)
        lock = client.lock("l", 3600)
        self.cluster.faults.append({"on": "COMMAND", "do": "silence", "times": 16_384})
        for _ in range(16_384):
            client.put_async("k", "v")
        self.assertRegex(str(client.put_async("k", "v").exception(30)), "^BUSY")
        self.assertTrue(lock.fenced().transact_async(lock._renewal).result(30).results[0].found)

    def test_a_signal_handler_can_close_the_client_while_a_request_is_submitted(self):
        loop = self.client._runner.loop()
        ended = []

        def interrupted(task):
            del loop._do
            self.client.close()
            ended.append(not loop._thread.is_alive())
            loop._do(task)

        loop._do = interrupted
        self.assert_ends(lambda: ended.append(str(self.client.put_async("k", "v").exception())[:6]))
        self.assertEqual([True, "CLOSED"], ended)

    def test_or_while_the_lock_of_a_future_is_held(self):
        pending = self.connect("127.0.0.1:1")
        future = pending.get_async("k")

        def interrupted():
            with future._condition:
                pending.close()

        with mock.patch("apexkv.loop.CLOSE_SECONDS", 0.01):
            self.assert_ends(interrupted)
        self.assertIsInstance(future.exception(10), FailedError)

    def test_ended_requests_leave_memory(self):
        self.cluster.faults.append({"on": "GET", "do": "silence"})
        client = self.connect(timeout=600, attempt_timeout=600)
        client.get_async("its timer is the first")
        futures = [weakref.ref(client.put_async("k", "v")) for _ in range(300)]
        client.put("k", "v")
        client.ping()
        self.assertEqual([], [future for future in futures if future()])
        for _ in range(100):
            client.ping()
        self.assertLess(len(client._runner.loop()._core.timers._heap), 100)

    def test_pending_bytes_have_a_bound(self):
        client, value = self.connect("127.0.0.1:1", timeout=600), bytes(2**20)
        futures = [client.put_async("k", value) for _ in range(64)]
        self.assertRegex(str(futures[-1].exception(10)), "BUSY: 63 requests")

    def test_the_time_of_a_try_can_be_set(self):
        client = self.connect(timeout=600, attempt_timeout=0.2)
        client.ping()
        self.cluster.faults.append({"on": "GET", "do": "silence"})
        self.assertIsNone(client.get_async("k").result(30))
        self.assertEqual(0.2, client._runner.settings.attempt_timeout)

    def test_times_may_be_infinite(self):
        self.assertIsNone(self.connect(timeout=float("inf"), attempt_timeout=float("inf")).get_async("k").result(30))

    def test_an_exit_handler_can_use_the_client(self):
        program = """
import atexit, sys, time, apexkv
client = apexkv.ApexClient(sys.argv[1])
atexit.register(lambda: (time.sleep(0.1), print(client.get("k"))))
client.put("k", "kept")
"""
        command = [sys.executable, "-c", program, "127.0.0.1:%d" % self.cluster.ports[0]]
        self.assertEqual("kept\n", subprocess.run(command, capture_output=True, text=True, timeout=60).stdout)

    def test_a_thread_that_does_not_start_costs_a_try(self):
        self.client._runner.loop()
        failures, start = [RuntimeError("can't start new thread")], threading.Thread.start

        def start_or_fail(thread):
            if failures:
                raise failures.pop()
            start(thread)

        with mock.patch("threading.Thread.start", start_or_fail):
            self.assertIsNone(self.client.get_async("k").result(10))
        self.assertEqual([], failures)

    def test_tasks_that_add_tasks_do_not_starve_requests(self):
        loop, done = self.client._runner.loop(), threading.Event()
        self.addCleanup(done.set)

        def again(_):  # as a callback that sends its request again after BUSY
            if not done.is_set():
                loop.tell(again)

        loop.tell(again)
        self.assertIsNone(self.client.get_async("k").result(10))

    def test_a_name_whose_first_address_is_silent(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            targets = silent.getsockname(), ("127.0.0.1", self.cluster.ports[0])
            found = [(socket.AF_INET, socket.SOCK_STREAM, 0, "", target) for target in targets]
            with mock.patch("socket.getaddrinfo", return_value=found):
                self.connect("apex.test:7001", attempt_timeout=0.3).ping()

    def test_a_look_up_that_fails_keeps_the_last_address(self) -> None:
        found = [(socket.AF_INET, socket.SOCK_STREAM, 0, "", ("127.0.0.1", self.cluster.ports[0]))]
        names = Names()
        with mock.patch("socket.getaddrinfo", side_effect=socket.gaierror):
            self.assertRaises(OSError, names.find, "apex.test:7001")
        with mock.patch("socket.getaddrinfo", return_value=found):
            self.assertEqual(found, names.find("apex.test:7001"))
        with mock.patch("socket.getaddrinfo", side_effect=socket.gaierror):
            self.assertEqual(found, names.find("apex.test:7001"))

    def test_a_dropped_client_ends_its_thread_after_its_requests_and_watches(self):
        client = ApexClient(self.address)
        thread, watch = client._runner.loop()._thread, client.watch("k")
        del client
        self.client.put("k", "v")
        self.assertEqual("v", watch.next(10).text)
        del watch
        self.assertTrue(ApexClient(self.address).put_async("k", "w").result(10))
        gc.collect()
        thread.join(10)
        self.assertFalse(thread.is_alive())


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

    def test_a_child_neither_holds_nor_releases_the_lock_and_the_lease_of_its_parent(self):
        _, client = small_cluster(self)
        with client.lock("lock", 30) as lock, client.lease("lease", 30) as lease:

            def in_child():
                with lock, lease:
                    self.assertTrue(lock.lost.is_set() and lease.lost.is_set())

            self.assertEqual(0, os.waitpid(self.fork(in_child), 0)[1])
            self.assertEqual(["lease", "lock"], list(client.keys("")))
            self.assertFalse(lock.lost.is_set() or lease.lost.is_set())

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
