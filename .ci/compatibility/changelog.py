"""changelog.py CHANGELOG VERSION: fails unless the changelog names each difference from the release VERSION.

The differences are the lines of standard input, as JavaApi.java and surface.py write them. A difference is named by a
whole code span under "### Breaking changes", in a section that is newer than that of the release.
"""

import re
import sys
from pathlib import Path


def named(changelog: str, release: str) -> set[str]:
    """The code spans of the breaking changes since a release."""
    newer = re.split(rf"(?m)^## {re.escape(release)}(?!\S)", changelog)[0]
    sections = re.findall(r"(?ms)^### Breaking changes$(.*?)(?=^#{1,3} |\Z)", re.sub(r"(?ms)^```.*?^```", "", newer))
    return {span for section in sections for span in re.findall(r"`([^`\n]+)`", section)}


def spans(difference: str) -> list[str]:
    """The code spans that name a difference, the most precise first."""
    kind, *words = difference.split()
    match kind, words:
        case "command", _:
            return [" ".join(["apex", *words])]
        case "flag", [*command, flag]:
            return [flag, " ".join(["apex", *command])] if command else [flag]
        case "route", [method, path, _]:
            return [f"{method} {path}"]
        case "metric", [name, *label]:
            return [f"{name}{{{one}}}" for one in label] + [name]
        case "json", _:
            fields = difference.partition(": ")[2].lstrip(".[]").split(".")
            return [".".join(fields[:end]).removesuffix("[]") for end in range(len(fields), 0, -1)]
        case "property" | "bean", [name, *_]:
            return [name.removesuffix(":")]
        case "java", [element, *_]:
            owner, _, member = element.partition("(")[0].partition("#")
            simple = owner.rpartition(".")[2].replace("$", ".")
            return [{"": simple, "new": f"new {simple}"}.get(member, f"{simple}.{member}")]
    raise SystemExit(f"changelog.py: expected a difference such as 'flag up --dir', but got '{difference}'")


def main(changelog: Path, release: str, differences: list[str]) -> int:
    accepted = named(changelog.read_text(), release)
    refused = [one for one in differences if accepted.isdisjoint(spans(one))]
    for one in refused:
        print(f"breaks a program: {one}. Undo it, or name `{spans(one)[0]}` under 'Breaking changes' in {changelog}.")
    print(f"differences from {release}: {len(differences) - len(refused)} named, {len(refused)} not named")
    return 1 if refused else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2], sys.stdin.read().splitlines()))
