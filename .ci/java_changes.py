"""Tracks by content which Java files .ci/check must compile, analyze and format-check.

java_changes.py plan CACHE LINT_BASE   removes outdated classes, and lists the work in target/ci/{analysis,format}.todo
java_changes.py passed CACHE KIND      records that the listed files passed, except those named on standard input

A file is compiled and analyzed again if it, a class that it names, a library, a compiler option or the JDK changes.
"""

import hashlib
import os
import re
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

WORK = Path("target/ci")
SOURCE = re.compile(r"(.+?)/(?:src/)?(main|test)/java/(.+)\.java")
CLASS_FOLDERS = {"main": "classes", "test": "test-classes"}
COMMENT = re.compile(r"^\s*(/\*\*(?s:.*?)\*/|//.*)\n", re.MULTILINE)
QUALIFIED_NAME = re.compile(r"io\.apexkv(?:\.[a-z]\w*)*\.[A-Z]\w*")
ANALYSIS_SETTING = re.compile(r"^[+-].*(-Xep:|(error-prone|nullaway)\.version>)", re.MULTILINE)
COMPILER_SETTING = re.compile(r"^.*(?:version>|<arg>|<error-prone|<filled-from|<maven\.compiler).*", re.MULTILINE)
MAX_CACHED_KEYS = 50_000


def git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], text=True)


def read_files(*patterns: str) -> dict[str, str]:
    names = git("ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *patterns).split("\0")
    return {name: Path(name).read_text("latin-1") for name in sorted(names) if Path(name).is_file()}


def digest(*parts: str) -> str:
    return hashlib.sha256("\0".join(parts).encode()).hexdigest()[:32]


def read_lines(file: Path) -> list[str]:
    return file.read_text().splitlines() if file.exists() else []


def linted_files(base: str, files: dict[str, str]) -> set[str]:
    """Files that differ from the base in more than package and imports; all, if Error Prone's settings differ."""
    if ANALYSIS_SETTING.search(git("diff", base, "--", "pom.xml")):
        return set(files)
    stats = git("diff", "--numstat", "-z", "-M", "-l0", "-I^(import|package) ", base, "--", "*.java")
    rows = re.findall(r"(\d+)\t(\d+)\t(?:\0[^\0]+\0)?([^\0]+)", stats)
    changed = {name for added, removed, name in rows if int(added) + int(removed) > 0}
    return changed | set(git("ls-files", "-z", "--others", "--exclude-standard").split("\0"))


def compilation_keys(files: dict[str, str], settings: str) -> dict[str, str]:
    classes = {name: found[3].replace("/", ".") for name in files if (found := SOURCE.fullmatch(name))}
    code = {name: COMMENT.sub("", files[name]) for name in classes}
    versions: dict[str, str] = defaultdict(str)
    for name, qualified in classes.items():
        versions[qualified] += digest(code[name])
    keys = {}
    for name, qualified in classes.items():
        package = qualified.rpartition(".")[0]
        used = {f"{package}.{word}" for word in set(re.findall(r"\b[A-Z]\w*", code[name]))}
        used.update(QUALIFIED_NAME.findall(code[name]))
        keys[name] = digest(settings, name, files[name], *sorted(versions[one] for one in used if one in versions))
    return keys


def remove_classes_except(current: set[str]) -> None:
    """Also removes the classes of deleted files."""
    kept = {found.groups() for name in current if (found := SOURCE.fullmatch(name))}
    for target in (*Path().glob("*/target"), *Path().glob("*/*/target")):
        for kind, name in CLASS_FOLDERS.items():
            folder = target / name
            for compiled in folder.rglob("*.class"):
                outer = re.split(r"[$.]", str(compiled.relative_to(folder)))[0]
                if (str(target.parent), kind, outer) not in kept and "/jmh_generated/" not in outer:
                    compiled.unlink()


def write_todo(kind: str, keys: dict[str, str], cache: Path) -> set[str]:
    done = set(read_lines(cache / f"{kind}.passed"))
    todo = {name: key for name, key in keys.items() if key not in done}
    (WORK / f"{kind}.todo").write_text("".join(f"{key} {name}\n" for name, key in todo.items()))
    return set(todo)


def plan(cache: Path, base: str) -> None:
    WORK.mkdir(parents=True, exist_ok=True)
    files = read_files("*.java", ":!.*")
    options = {line.strip() for pom in read_files("*pom.xml").values() for line in COMPILER_SETTING.findall(pom)}
    settings = digest(Path(os.environ["JAVA_HOME"], "release").read_text(), *sorted(options))
    write_todo("format", {name: digest(settings, text) for name, text in files.items()}, cache)
    keys = compilation_keys(files, settings)
    linted = linted_files(base, files)
    unanalyzed = write_todo("analysis", {name: key for name, key in keys.items() if name in linted}, cache)
    compiled = set(read_lines(WORK / "compiled"))
    warned = set(re.findall(r"\S+\.java", " ".join(read_lines(WORK / "findings"))))
    remove_classes_except({name for name, key in keys.items() if key in compiled} - unanalyzed - warned)
    (WORK / "compiled").write_text("\n".join(keys.values()))


def is_compiled(name: str) -> bool:
    found = SOURCE.fullmatch(name)
    return found is not None and Path(found[1], "target", CLASS_FOLDERS[found[2]], f"{found[3]}.class").exists()


def passed(cache: Path, kind: str) -> None:
    findings = sys.stdin.read()
    todo = WORK / f"{kind}.todo"
    record = cache / f"{kind}.passed"
    keys = read_lines(record)
    for key, name in (line.split(" ", 1) for line in read_lines(todo)):
        is_untouched = Path(name).exists() and Path(name).stat().st_ctime < todo.stat().st_mtime
        if is_untouched and name not in findings and (kind == "format" or is_compiled(name)):
            keys.append(key)
    record.write_text("\n".join(keys[-MAX_CACHED_KEYS:]))


if __name__ == "__main__":
    if sys.argv[1] == "plan":
        plan(Path(sys.argv[2]), sys.argv[3])
    else:
        passed(Path(sys.argv[2]), sys.argv[3])
