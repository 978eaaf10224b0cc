"""The addresses of host names. A name server that is down must not make a running node unreachable."""

import contextlib
import socket
import threading
from typing import Any


class Names:
    """Any thread may use it."""

    def __init__(self) -> None:
        self._last: dict[str, list[Any]] = {}  # by address: what the last look-up found that found anything
        self._unanswered: set[str] = set()  # addresses whose last look-up has failed or not ended

    def find(self, address: str) -> list[Any]:
        """Rows of ``getaddrinfo``. If the last look-up has failed or still hangs, the next one is not waited for."""
        if address in self._unanswered and address in self._last:
            with contextlib.suppress(RuntimeError):  # the process may have no more threads just now
                threading.Thread(target=self._look_up, args=(address,), name="apexkv-names", daemon=True).start()
            return self._last[address]
        return self._look_up(address)

    def _look_up(self, address: str) -> list[Any]:
        host, _, port = address.rpartition(":")
        self._unanswered.add(address)
        try:
            self._last[address] = socket.getaddrinfo(host.strip("[]"), int(port), type=socket.SOCK_STREAM)
            self._unanswered.discard(address)
        except OSError:
            if address not in self._last:
                raise
        return self._last[address]
