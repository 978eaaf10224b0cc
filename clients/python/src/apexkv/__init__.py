"""Python client of ApexKV, a distributed, linearizable key-value store. Begin with :class:`ApexClient`.

The modules, from the outside in:

- on the caller's thread: ``client``, ``transaction``, ``scan``, ``watch``, ``lease``, ``lock``, ``keyspace``,
  ``arguments``, ``runner``
- on a thread for each lease and lock: ``renewals``
- on the client's own thread: ``loop`` has the sockets and the clock. It drives ``core``, whose parts are ``links``
  (connections), ``writes`` (sessions) and ``streams`` (watches). ``wire`` has the bytes.
"""

from .client import FOREVER, ApexClient, Item, ReadFrom
from .errors import ApexError, FailedError, FencedError, HistoryGoneError, UnknownOutcomeError
from .keyspace import QuorumKeyspace, Stamped, WriteStamp
from .lease import Lease
from .lock import Lock
from .scan import KeyValue, Page, Scan
from .transaction import OperationResult, Transaction, TransactionResult
from .watch import EventKind, Watch, WatchEvent
from .wire import ClusterDescription

__all__ = [
    "FOREVER",
    "ApexClient",
    "ApexError",
    "ClusterDescription",
    "EventKind",
    "FailedError",
    "FencedError",
    "HistoryGoneError",
    "Item",
    "KeyValue",
    "Lease",
    "Lock",
    "OperationResult",
    "Page",
    "QuorumKeyspace",
    "ReadFrom",
    "Scan",
    "Stamped",
    "Transaction",
    "TransactionResult",
    "UnknownOutcomeError",
    "Watch",
    "WatchEvent",
    "WriteStamp",
]
