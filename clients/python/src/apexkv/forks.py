"""Tells objects that their process is the child of a fork. It does not keep them alive."""

from __future__ import annotations

import os
import weakref
from typing import Protocol


class Inherited(Protocol):
    def after_fork(self) -> None: ...


_inherited: weakref.WeakSet[Inherited] = weakref.WeakSet()


def register(thing: Inherited) -> None:
    """Each child calls its ``after_fork``, in any order with the others."""
    _inherited.add(thing)


def _after_fork() -> None:
    for thing in list(_inherited):
        thing.after_fork()


if hasattr(os, "register_at_fork"):  # not on Windows, which has no fork
    os.register_at_fork(after_in_child=_after_fork)
