"""surefire_summary.py REPORT_FOLDER...: lists the slowest test classes, and every failed or skipped test.

Fails if a test failed or none ran. With CI=true, it also fails if a test was skipped unexpectedly.
"""

import os
import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

SLOWEST = 10


def is_expected(test: str) -> bool:
    """Other projects' histories are not part of this repository."""
    return ".KnownVerdictsTest" in test and not Path("../shared/histories").exists()


def with_outcome(cases: list[ElementTree.Element], *outcomes: str) -> list[str]:
    return [
        f"{case.get('classname')}#{case.get('name')}: "
        f"{(found.get('message') or found.text or '').strip()}".splitlines()[0][:300]
        for case in cases
        for found in case
        if found.tag in outcomes
    ]


def main(folders: list[str]) -> int:
    passed = 0
    failed: list[str] = []
    skipped: list[str] = []
    seconds: Counter[str] = Counter()
    for report in (report for folder in folders for report in Path(folder).glob("TEST-*.xml")):
        suite = ElementTree.parse(report).getroot()
        cases = list(suite.iter("testcase"))
        seconds[suite.get("name", "")] = round(float(suite.get("time", "0")))
        passed += sum(not with_outcome([case], "failure", "error", "skipped") for case in cases)
        failed += with_outcome(cases, "failure", "error")
        skipped += with_outcome(cases, "skipped")
        if not cases:  # an assumption in @BeforeAll
            skipped.append(f"{report.stem}: none of its tests has run")
    for name, time in seconds.most_common(SLOWEST):
        print(f"{time:5} s  {name}")
    problems = [f"failed: {test}" for test in failed] if seconds else ["failed: no test has run"]
    unexpected = [f"skipped: {test}" for test in skipped if not is_expected(test)]
    if unexpected and os.environ.get("CI") == "true":
        problems += [*unexpected, "Install what is missing, run as root, or allow skips with CI=false."]
    print(*problems, f"{passed} passed, {len(failed)} failed, {len(skipped)} skipped", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
