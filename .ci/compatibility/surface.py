"""surface.py RELEASE...: compares the surface of this checkout with that of every release.

The surface of a build is what its commands and its HTTP port show: one line for each command, flag, route, metric,
label and JSON field. surfaces/COMMIT.txt keeps that of a release. If the file is missing, this asks the release's
build, and writes it. So after you add a probe, delete the files, run this, and commit them.
"""

import sys
from pathlib import Path

from probes import survey
from surveyor import Surface

KEPT = Path(__file__).parent / "surfaces"


def record(checkout: Path) -> None:
    kept = KEPT / f"{checkout.name}.txt"
    if not kept.exists():
        surface = survey(checkout)
        if surface.troubles:
            raise SystemExit("\n".join([f"probes.py does not cover {checkout.name}:", *surface.troubles]))
        kept.write_text("".join(line + "\n" for line in sorted(surface.lines)))
        print(f"wrote {kept}; commit it")


def compare(name: str, lines: list[str], today: Surface) -> bool:
    missing = [line for line in lines if line not in today.lines]
    gone = [line for line in missing if not today.hides(line)]
    for line in gone:
        print(f"gone since {name}: {line}")
    unseen = len(missing) - len(gone)
    print(f"{name}: {len(lines) - len(missing)} of {len(lines)} names are there, {unseen} had no data in this run")
    return bool(lines) and not gone


def main(checkouts: list[Path]) -> int:
    for checkout in checkouts:
        record(checkout)
    releases = {kept.stem: kept.read_text().splitlines() for kept in sorted(KEPT.glob("*.txt"))}
    today = survey(Path.cwd())
    passed = [compare(name, lines, today) for name, lines in releases.items()]
    if not all(passed):
        print(*today.troubles, sep="\n")
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main([Path(argument) for argument in sys.argv[1:]]))
