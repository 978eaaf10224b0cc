"""Makes the archives of one release with that release's build: make.py COMMIT [FIRST_PORT]"""

import subprocess
import sys
import tempfile
from pathlib import Path

import release_6ca7d161
import release_7ab97695
import release_255c56e3
import release_346aca25
import release_cadcf2c8
from stored import Release

MAKERS = {
    "cadcf2c8": release_cadcf2c8.make,
    "255c56e3": release_255c56e3.make,
    "7ab97695": release_7ab97695.make,
    "346aca25": release_346aca25.make,
    "6ca7d161": release_6ca7d161.make,
}


def main(arguments: list[str]) -> None:
    if not arguments or arguments[0] not in MAKERS:
        sys.exit(f"{__doc__}\nCOMMIT is one of: {', '.join(MAKERS)}")
    commit = arguments[0]
    here = Path(__file__).resolve().parent
    if (here / commit).exists():
        sys.exit(f"{here / commit} exists. The archives of a release never change.")
    built = subprocess.check_output([here.parents[4] / ".ci/released", commit], text=True).strip()
    first_port = int(arguments[1]) if len(arguments) > 1 else 7001
    with tempfile.TemporaryDirectory() as scratch:
        MAKERS[commit](Release(Path(built) / "apex", first_port, Path(scratch), here / commit))


if __name__ == "__main__":
    main(sys.argv[1:])
