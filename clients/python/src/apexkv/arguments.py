"""Checks what callers give, and turns it into what the wire takes."""

from __future__ import annotations

import math
from typing import Optional, Union

from . import wire

Text = Union[str, bytes]

MOST_SECONDS_TO_LIVE = 36_525 * 86_400
MOST_NUMBER = 2**63 - 1
MOST_NAME_BYTES = 32


def address(text: str, port: Optional[int] = None) -> str:
    whole = text.strip() if port is None else "%s:%d" % (text.strip(), port)
    host, _, digits = whole.rpartition(":")
    if not host or not digits.isdigit() or not 0 < int(digits) < 65536:
        raise ValueError("%r is not an address: expected host:port, for example 127.0.0.1:7001" % text)
    return whole


def login(token: Optional[str], user: str, password: Optional[str]) -> bytes:
    """The frame that logs in; empty without a secret."""
    if (password is not None) != bool(user) or (token is not None and password is not None):
        raise ValueError("a login has either a token, or a user and a password")
    secret = password if token is None else token.strip()
    if secret is not None and not isinstance(secret, str):
        raise TypeError("a token or a password is a str, not %s" % type(secret).__name__)
    return b"" if secret is None else wire.login(user, secret)


def key(text: Text, most_bytes: int = wire.MAX_KEY_BYTES) -> bytes:
    return _not_empty(text, "key", most_bytes)


def keyspace(name: str) -> bytes:
    return _not_empty(name, "keyspace's name", MOST_NAME_BYTES)


def bound(text: Text) -> bytes:
    return _at_most(text, "prefix or bound", wire.MAX_KEY_BYTES)


def value(text: Text) -> bytes:
    return _at_most(text, "value", wire.MAX_VALUE_BYTES)


def number(given: int, name: str, least: int = 1, most: int = MOST_NUMBER) -> int:
    if not isinstance(given, int) or isinstance(given, bool):
        raise TypeError("a %s is an int, not %s" % (name, type(given).__name__))
    if not least <= given <= most:
        raise ValueError("a %s is %d to %d, not %d" % (name, least, most, given))
    return given


def millis(time_to_live: float) -> int:
    """Rounded up, so that no key expires sooner than it was asked to."""
    if not 0 < time_to_live <= MOST_SECONDS_TO_LIVE:
        raise ValueError("a time to live is in seconds, above 0 and up to 100 years, not %r" % time_to_live)
    return max(1, math.ceil(round(time_to_live * 1000, 6)))  # 4.009 * 1000 is a little more than 4009


def _not_empty(text: Text, name: str, most_bytes: int) -> bytes:
    data = _bytes(text, name)
    if not 1 <= len(data) <= most_bytes:
        raise ValueError("a %s has 1 to %d bytes, not %d" % (name, most_bytes, len(data)))
    return data


def _at_most(text: Text, name: str, most_bytes: int) -> bytes:
    data = _bytes(text, name)
    if len(data) > most_bytes:
        raise ValueError("a %s has at most %d bytes, not %d" % (name, most_bytes, len(data)))
    return data


def _bytes(text: Text, name: str) -> bytes:
    if isinstance(text, str):
        return text.encode("utf-8")
    if isinstance(text, (bytes, bytearray, memoryview)):
        return bytes(text)
    raise TypeError("a %s is str or bytes, not %s" % (name, type(text).__name__))
