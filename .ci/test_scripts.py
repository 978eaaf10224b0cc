"""Tests that CI's own scripts report every failure, and skip only what has passed. `.ci/run scripts` runs them."""

import os
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from typing import ClassVar

HERE = Path(__file__).resolve().parent


class InRepository(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.write(".gitignore", "target/\n")
        self.write("target/release", "25")
        self.call("bash", "-c", "git init && git add . && git -c user.name=t -c user.email=t commit -m base")

    def write(self, name, text=""):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def call(self, *words, code=0, text=""):
        environment = {"PATH": os.environ["PATH"], "CI": "true", "JAVA_HOME": "target"}
        done = subprocess.run(
            words, cwd=self.root, env=environment, input=text, capture_output=True, text=True, check=False
        )
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout


class PartsTest(InRepository):
    def parts(self, body, code=0):
        script = f"""set -euo pipefail; . '{HERE}/parts.sh'
            part_good() {{ echo ran-good; }}
            part_bad() {{ test -e target/fixed; echo ran-bad; }}
            part_edit() {{ echo ran-edit | tee -a source; }}
            all() {{ {body}; }}; main"""
        return self.call("bash", "-c", script, code=code)

    def test_a_failed_command_stops_its_part_but_not_the_others(self):
        for body in "run bad good", "start 0 bad good; await bad", "resume bad good":
            output = self.parts(body, code=1)
            self.assertRegex(output, r"bad +FAILED +\d+ s\ngood +passed +\d+ s")
            self.assertNotIn("ran-bad", output)

    def test_resume_skips_only_what_passed_on_these_sources(self):
        self.parts("resume good bad", code=1)
        self.write("target/fixed")
        output = self.parts("resume good bad")
        self.assertNotIn("ran-good", output)
        self.assertIn("ran-bad", output)
        self.write("untracked")
        self.assertIn("ran-good", self.parts("resume good"))

    def test_a_failure_cancels_an_earlier_pass(self):
        self.write("target/fixed")
        self.parts("resume bad; rm target/fixed; run_and_remember bad", code=1)
        self.parts("resume bad", code=1)

    def test_a_pass_during_an_edit_does_not_count(self):
        self.assertEqual(2, self.parts("resume edit; rm source; resume edit").count("ran-edit"))


class SurefireSummaryTest(InRepository):
    def test_only_passed_tests_pass(self):
        command = (sys.executable, HERE / "surefire_summary.py", "target")
        self.call(*command, code=1)
        for outcome, code in ("system-out", 0), ("failure", 1), ("error", 1), ("skipped", 1):
            self.write("target/TEST-a.xml", f'<testsuite><testcase name="b"><{outcome}/></testcase></testsuite>')
            self.assertEqual(code == 1, "#b" in self.call(*command, code=code))


class ChangelogTest(InRepository):
    DIFFERENCES: ClassVar = {
        "command server leave": "apex server leave",
        "flag up --old-clients": "--old-clients",
        "route GET /v1/cluster 200": "GET /v1/cluster",
        "metric apex_keys": "apex_keys",
        "metric apex_term group": "apex_term{group}",
        "json server list: .servers[].zone.name": "servers[].zone",
        "java junit.LatestLevel CLASS_REMOVED": "LatestLevel",
        "java client.Outer$Inner#size(int,String) METHOD_REMOVED": "Outer.Inner.size",
        "java client.Item#new(long) CONSTRUCTOR_REMOVED": "new Item",
        "property apexkv.servers: java.lang.String": "apexkv.servers",
    }

    def judge(self, changelog, difference, code):
        self.write("CHANGELOG.md", changelog)
        script = HERE / "compatibility/changelog.py"
        return self.call(sys.executable, script, "CHANGELOG.md", "1.0.0", text=difference, code=code)

    def test_a_difference_passes_only_if_the_changelog_names_it(self):
        for difference, name in self.DIFFERENCES.items():
            others = " ".join(f"`{other}`" for other in self.DIFFERENCES.values() if other != name)
            changelog = f"## 1.1.0\n### Breaking changes\n{others}\n"
            self.assertIn(difference, self.judge(changelog, difference, code=1))
            self.judge(f"{changelog}- `{name}` is gone.\n", difference, code=0)

    def test_only_a_whole_code_span_among_the_new_breaking_changes_counts(self):
        for changelog in (
            "## 1.1.0\n### Breaking changes\n--dir `--directory` `apex up --dir`",
            "## 1.1.0\n### Breaking changes\n### Added\n`--dir`",
            "## 1.1.0\n### Breaking changes\n## 1.0.0\n### Breaking changes\n`--dir`",
        ):
            self.judge(changelog, "flag up --dir", code=1)

    def test_the_name_of_a_type_does_not_cover_its_members(self):
        self.judge("## 1.1.0\n### Breaking changes\n`Item`", "java client.Item#size() METHOD_REMOVED", code=1)

    def test_no_difference_passes_and_an_unknown_line_fails(self):
        self.judge("", "", code=0)
        self.judge("", "Exception in thread main", code=1)


class JavaChangesTest(InRepository):
    def check(self, findings=""):
        """Stands in for a build. Returns the classes that it could keep."""
        time.sleep(0.02)  # file times are coarse
        self.call(sys.executable, HERE / "java_changes.py", "plan", "target", "HEAD")
        kept = "".join(sorted(file.stem for file in self.root.rglob("*.class")))
        for source in self.root.rglob("*.java"):
            self.write(f"m/target/classes/io/apexkv/{source.parent.name}/{source.stem}.class")
        self.call(sys.executable, HERE / "java_changes.py", "passed", "target", "analysis", text=findings)
        return kept

    def test_changed_files_their_users_and_files_with_findings_are_compiled_again(self):
        folder = "m/src/main/java/io/apexkv/"
        for name, text in {"p/A": "", "p/B": "A a;", "q/C": "import io.apexkv.p.A;", "q/D": "A a;"}.items():
            self.write(f"{folder}{name}.java", text)
        self.check(findings=f"{folder}q/D.java:[1,1]")
        self.assertEqual("ABC", self.check())
        self.assertEqual("ABCD", self.check())
        self.write("target/ci/findings", f"failed: {folder}q/C.java:[1,1] deprecated")
        self.assertEqual("ABD", self.check())
        self.write("target/ci/findings")
        self.write(f"{folder}p/A.java", "  * 2;\n")
        self.assertEqual("D", self.check())
        (self.root / f"{folder}p/A.java").unlink()
        self.assertEqual("D", self.check())
        self.write("pom.xml", "<version>2</version>")
        self.assertEqual("", self.check())


if __name__ == "__main__":
    unittest.main()
