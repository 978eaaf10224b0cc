"""Loopback is the only destination to which a secret goes without TLS by default."""

import ipaddress
from typing import Any

from .names import Names

REFUSAL = (
    "a token or password is not sent without TLS beyond loopback;"
    " give tls=, or accept the risk with allow_plain_text=True"
)


def only(found: list[Any]) -> list[Any]:
    """The loopback addresses among rows of ``getaddrinfo``.

    :raises ValueError: if there is none
    """
    local = [row for row in found if ipaddress.ip_address(row[4][0]).is_loopback]
    if not local:
        raise ValueError(REFUSAL)
    return local


def require_any(seeds: list[str]) -> None:
    """Fails early if no seed can be used. Each connection checks its own address too."""
    for seed in seeds:
        try:
            only(Names().find(seed))
        except OSError:
            return  # the name may exist later
        except ValueError:
            continue
        return
    raise ValueError(REFUSAL)
