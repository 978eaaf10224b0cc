"""One thread that owns the sockets and drives the :class:`~apexkv.core.Core`."""

from __future__ import annotations

import contextlib
import selectors
import socket
import ssl
import threading
import time
from collections import Counter, deque
from typing import Any, Callable, Deque, Dict, List, Optional

from . import loopback, wire
from .core import Core
from .era import Era
from .names import Names
from .state import Settings

READ_BYTES = 1 << 18  # more than a TLS record, so none stays half read behind a quiet socket

WOULD_BLOCK = BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError

#: How long ``close`` waits for the thread. A signal handler may have interrupted the holder of a lock that it needs.
CLOSE_SECONDS = 2.0


class Loop:
    def __init__(self, seeds: List[str], settings: Settings) -> None:
        self._core = Core(seeds, settings, self)
        self._connect_timeout = min(settings.attempt_timeout, 3600)  # a socket takes no infinite one
        self._tls = settings.tls
        self._login = settings.login()
        self._is_loopback_only = settings.is_loopback_only
        self._selector = selectors.DefaultSelector()
        self._tasks: Deque[Callable[[], None]] = deque()
        self._wakes, self._woken = socket.socketpair()
        self._wakes.setblocking(False)
        self._woken.setblocking(False)
        self._selector.register(self._woken, selectors.EVENT_READ, None)
        self._connections: Dict[int, _Connection] = {}
        self.is_running = True
        self._is_dropped = False
        self._has_ended = False
        self._turns: Counter[str] = Counter()  # by address: how often it was connected
        self._names = Names()
        self._thread = threading.Thread(target=self._run, name="apexkv", daemon=True)
        self._thread.start()

    @property
    def era(self) -> Era:
        return self._core.era

    def tell(self, task: Callable[[Core], None]) -> None:
        """Gives the core an input. When the thread has ended, the closed core takes it on the caller's thread.

        It takes no lock, because a signal handler may interrupt it and close the client.
        """
        self._do(lambda: task(self._now()))
        if self._has_ended:
            self._do_last_tasks()

    def require_other_thread(self) -> None:
        if threading.current_thread() is self._thread:
            raise RuntimeError("a callback of a future must not wait for the cluster; use a method with _async")

    def close(self) -> None:
        if self.is_running:
            self._do(self._stop)
            if threading.current_thread() is not self._thread:
                self._thread.join(CLOSE_SECONDS)

    def drop(self) -> None:
        """Nobody has the client any more: the thread ends after the pending requests."""

        def note() -> None:
            self._is_dropped = True

        self._do(note)

    def forget(self) -> None:
        """Closes this process's copies of what belongs to its parent, which goes on using them."""
        for connection in self._connections.values():
            connection.socket.close()
        self._wakes.close()
        self._woken.close()
        self._selector.close()

    # What the core asks for.

    def connect(self, connection: int, address: str) -> None:
        # A thread of its own: to look up a name may take long, and a name may have several addresses.
        work = connection, address, self._turns[address]
        self._turns[address] += 1
        try:
            threading.Thread(target=self._open, args=work, name="apexkv-connect", daemon=True).start()
        except RuntimeError as e:  # the process may have no more threads just now
            self._not_opened(connection, str(e))

    def send(self, connection: int, data: bytes) -> None:
        open_connection = self._connections.get(connection)
        if open_connection is not None:
            open_connection.unsent += data

    def close_connection(self, connection: int) -> None:
        open_connection = self._connections.pop(connection, None)
        if open_connection is not None:
            self._selector.unregister(open_connection.socket)
            open_connection.socket.close()

    # The threads.

    def _now(self) -> Core:
        """The core, with its clock set."""
        self._core.timers.now = time.monotonic()
        return self._core

    def _do(self, task: Callable[[], None]) -> None:
        self._tasks.append(task)
        try:
            self._wakes.send(b"\0")
        except OSError:
            pass  # it is awake already, or it has ended

    def _do_last_tasks(self) -> None:
        with contextlib.suppress(IndexError):  # none is left; several threads may take them
            while True:
                self._tasks.popleft()()

    def _not_opened(self, connection: int, reason: str) -> None:
        self._do(lambda: self._now().links.disconnected(connection, reason))

    def _open(self, connection: int, address: str, turn: int) -> None:
        try:
            found = self._names.find(address)
            opened = _connect(loopback.only(found) if self._is_loopback_only else found, turn, self._connect_timeout)
            if self._tls is not None:
                opened = self._tls.wrap_socket(opened, server_hostname=address.rpartition(":")[0].strip("[]"))
        except (OSError, ValueError) as e:
            self._not_opened(connection, str(e))
        else:
            if self.is_running:
                self._do(lambda: self._opened(connection, opened))
            else:
                opened.close()

    def _opened(self, connection: int, opened: socket.socket) -> None:
        if not self.is_running:
            opened.close()
            return
        opened.setblocking(False)
        opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._connections[connection] = _Connection(connection, opened)
        self._selector.register(opened, selectors.EVENT_READ, self._connections[connection])
        self.send(connection, self._login)
        if not self._now().links.connected(connection):
            self.close_connection(connection)  # it took too long: nobody waits for it any more

    def _stop(self) -> None:
        self._now().close()
        self.is_running = False

    def _run(self) -> None:
        try:
            while self.is_running:
                self._turn()
        finally:  # also after an exception, which is a bug: nobody may wait for ever
            self._stop()
            for connection in list(self._connections):
                self.close_connection(connection)
            self._selector.close()
            self._wakes.close()
            self._woken.close()
            self._has_ended = True
            self._do_last_tasks()

    def _turn(self) -> None:
        deadline = self._core.timers.next_deadline()
        timeout = None if deadline is None else min(max(0.0, deadline - time.monotonic()), 3600)
        for key, events in self._selector.select(timeout):
            if key.data is None:
                self._woken.recv(4096)
            elif events & selectors.EVENT_READ:
                self._read(key.data)
        for _ in range(len(self._tasks)):  # not those that they add: sockets and timers must have their turn
            self._tasks.popleft()()
        self._now().timers.fire()
        if self._is_dropped and self._core.is_idle:
            self._stop()
        for connection in list(self._connections.values()):
            self._write(connection)

    def _read(self, connection: _Connection) -> None:
        try:
            data = connection.socket.recv(READ_BYTES)
            if not data:
                raise ConnectionError("it closed the connection")
            connection.received += data
            answer = wire.take_frame(connection.received)
            while answer is not None:
                if answer.code == wire.ERROR and answer.sequence == 0:  # why the node closes the connection
                    raise ConnectionError(wire.text(answer.payload))
                self._now().links.received(connection.number, answer)
                answer = wire.take_frame(connection.received)
            if connection.received:
                self._now().links.progressed(connection.number)
        except WOULD_BLOCK:
            pass
        except (OSError, wire.MalformedFrame) as e:
            self._lost(connection, str(e))

    def _write(self, connection: _Connection) -> None:
        if connection.unsent:
            try:
                del connection.unsent[: connection.socket.send(connection.unsent)]
            except WOULD_BLOCK:
                pass
            except OSError as e:
                self._lost(connection, str(e))
                return
        wanted = selectors.EVENT_READ | (selectors.EVENT_WRITE if connection.unsent else 0)
        if wanted != connection.wanted:
            connection.wanted = wanted
            self._selector.modify(connection.socket, wanted, connection)

    def _lost(self, connection: _Connection, reason: str) -> None:
        if connection.number in self._connections:
            self.close_connection(connection.number)
            self._now().links.disconnected(connection.number, reason)


def _connect(found: List[Any], turn: int, timeout: float) -> socket.socket:
    """Each turn begins with the next address of a name, because a silent one uses up the time."""
    error = OSError("the name has no address")
    for place in range(turn, turn + len(found)):
        family, kind, protocol, _, target = found[place % len(found)]
        try:
            with contextlib.ExitStack() as on_failure:
                opened = on_failure.enter_context(socket.socket(family, kind, protocol))
                opened.settimeout(timeout)
                opened.connect(target)
                on_failure.pop_all()
                return opened
        except OSError as e:
            error = e
    raise error


class _Connection:
    def __init__(self, number: int, opened: socket.socket) -> None:
        self.number = number
        self.socket = opened
        self.wanted = selectors.EVENT_READ
        self.received = bytearray()
        self.unsent = bytearray()
