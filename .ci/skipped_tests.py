"""skipped_tests.py REPORT_FOLDER...: fails if Surefire's reports have no test, or one that was skipped unexpectedly."""

import sys
from pathlib import Path
from xml.etree import ElementTree


def is_expected(test: str) -> bool:
    """Other projects' histories are not part of this repository."""
    return ".KnownVerdictsTest" in test and not Path("../shared/histories").exists()


def main(folders: list[str]) -> int:
    reports = [report for folder in folders for report in Path(folder).glob("TEST-*.xml")]
    problems = [] if reports else ["no test has run"]
    for report in reports:
        cases = list(ElementTree.parse(report).iter("testcase"))
        skipped = [
            f"{case.get('classname')}#{case.get('name')}: {skip.get('message') or skip.text}".splitlines()[0]
            for case in cases
            for skip in case.iter("skipped")
        ]
        if not cases:  # an assumption in @BeforeAll
            skipped.append(f"{report.stem}: none of its tests has run")
        problems += [f"skipped: {test}" for test in skipped if not is_expected(test)]
    if problems:
        print(*problems, "Install what is missing, run as root, or allow skips with CI=false.", sep="\n", file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
