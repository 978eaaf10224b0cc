"""The Python program of run.sh."""

import os
import ssl
import sys

from apexkv import ApexClient, ApexError


def main(address: str, *files: str) -> None:
    context = ssl.create_default_context(cafile=files[0]) if files else None
    if context and files[1:]:
        context.load_cert_chain(files[1], files[2])
    value = "0123456789" * 100_000
    try:
        with ApexClient(address, timeout=4, tls=context, token=os.environ.get("TOKEN")) as client:
            client.put("tls:python", value)
            if client.get("tls:python") != value:
                sys.exit("another value came back")
    except ApexError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main(*sys.argv[1:])
