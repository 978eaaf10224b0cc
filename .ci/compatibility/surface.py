"""surface.py RELEASE: prints what the surface of a built release has, and that of this checkout lacks.

The surface of a build is what its commands and its HTTP port show: one line for each command, flag, route, metric,
label and JSON field. surfaces/COMMIT.txt keeps that of the release. If the file is missing, this asks the release's
build, and writes it. So after you add a probe, delete the file, run this, and commit it.
"""

import sys
from pathlib import Path

from probes import survey

KEPT = Path(__file__).parent / "surfaces"


def released_surface(checkout: Path) -> list[str]:
    kept = KEPT / f"{checkout.name}.txt"
    if not kept.exists():
        surface = survey(checkout)
        if surface.troubles:
            raise SystemExit("\n".join([f"probes.py does not cover {checkout.name}:", *surface.troubles]))
        KEPT.mkdir(exist_ok=True)
        kept.write_text("".join(line + "\n" for line in sorted(surface.lines)))
        print(f"wrote {kept}; commit it", file=sys.stderr)
    return kept.read_text().splitlines() or sys.exit(f"{kept} is empty. Delete it, and run this again.")


def main(checkout: Path) -> None:
    lines = released_surface(checkout)
    today = survey(Path.cwd())
    missing = [line for line in lines if line not in today.lines]
    gone = [line for line in missing if not today.hides(line)]
    summary = f"{len(lines) - len(missing)} of {len(lines)} names are there, {len(missing) - len(gone)} had no data"
    print(*today.troubles, summary, sep="\n", file=sys.stderr)
    for line in gone:
        print(line)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
