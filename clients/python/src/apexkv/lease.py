"""Leases. docs/guides/leases.md tells what they promise."""

from __future__ import annotations

from typing import TYPE_CHECKING

from .arguments import Text
from .errors import FencedError
from .renewals import Renewals
from .transaction import Transaction

if TYPE_CHECKING:
    from .client import ApexClient


class Lease:
    """Keys that disappear together when their owner stops; see :meth:`ApexClient.lease`.

    The client renews the lease until it is closed. If the process ends or is cut off, the keys expire after the lease's
    time to live. It has at most 1,024 keys, its name included. Those outside the name's group vanish shortly
    after it ends. Threads may share it.

    :ivar name: its first key, whose value is empty
    :ivar id: later leases with the same name have higher ids
    :ivar lost: a ``threading.Event``. It is set when the lease has ended without :meth:`close`, or may have because no
        renewal was confirmed in time. It is then not renewed any more.
    """

    def __init__(self, client: ApexClient, name: Text, time_to_live: float) -> None:
        self._client = client
        self._renewals = Renewals(client, time_to_live)
        self.name = name
        self.id = client.transact(Transaction().grant(name, time_to_live)).results[0].version
        self.lost = self._renewals.lost
        if not self._renewals.is_alive():
            raise FencedError("LEASE_ENDED: the cluster took longer to answer than the lease lives; try again")
        self._renewals.begin(self.transaction().renew(name, time_to_live))

    def __enter__(self) -> Lease:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def put(self, key: Text, value: Text) -> None:
        """Sets a key that ends with this lease. A plain ``put``, ``expire`` or ``persist`` takes it out again.

        :raises FencedError: if the lease has ended
        """
        self._client.transact(self.transaction().put_leased(key, value))

    def transaction(self) -> Transaction:
        """Begins a transaction that runs only while this lease lives, and may use ``put_leased``."""
        return Transaction().in_lease(self.name, self.id)._within(self._renewals.era)

    def close(self) -> None:
        """Removes its keys. If the cluster does not answer, the client goes on trying."""
        self._renewals.release(self.transaction().revoke(self.name))
