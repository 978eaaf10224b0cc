"""Finds free ports for a cluster. As a program it prints those of four nodes, with commas between them."""

import contextlib
import socket

HTTP_OFFSET = 2


def free_ports(count: int) -> list[int]:
    """Ports that are free just now, and so are the ports HTTP_OFFSET above them."""
    ports: list[int] = []
    with contextlib.ExitStack() as held:
        while len(ports) < count:
            port = held.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
            with contextlib.suppress(OSError, OverflowError):
                held.enter_context(socket.create_server(("127.0.0.1", port + HTTP_OFFSET)))
                ports.append(port)
    return ports


if __name__ == "__main__":
    print(*free_ports(4), sep=",")
