"""Runs the commands of one build, through Commands.java: one process for each thread that asks."""

import os
import shlex
import subprocess
import threading
from pathlib import Path
from typing import NamedTuple

PATIENCE_SECONDS = 600
JAVA_OPTIONS = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED"


class Done(NamedTuple):
    code: int
    out: str
    err: str


class Commands:
    def __init__(self, checkout: Path, place: Path) -> None:
        """The commands run in the folder `place`."""
        app = checkout / "target/app"
        java = Path(os.environ["JAVA_HOME"], "bin")
        source = Path(__file__).resolve().with_name("Commands.java")
        subprocess.run([java / "javac", "-J-XX:TieredStopAtLevel=1", "-d", place, source], check=True)
        jars = sorted(map(str, app.resolve().glob("*.jar")))  # in the order of the nodes' ahead-of-time cache
        self._line = [
            str(java / "java"),
            *JAVA_OPTIONS.split(),
            f"-Dapex.nodeOptions={JAVA_OPTIONS} -Xmx256m -XX:MaxDirectMemorySize=1t",
            f"-Dapex.home={checkout.resolve()}",
            f"-Dapex.nodeCache={app.resolve()}/node.aot",
            *("-cp", ":".join([*jars, str(place)]), "Commands"),
        ]
        self._place = place
        self._processes: dict[int, subprocess.Popen[str]] = {}  # by thread

    def run(self, line: str) -> Done:
        process = self._processes.get(threading.get_ident())
        if process is None or process.poll() is not None:
            pipe = subprocess.PIPE
            process = subprocess.Popen(self._line, cwd=self._place, stdin=pipe, stdout=pipe, text=True)
            self._processes[threading.get_ident()] = process
        assert process.stdin and process.stdout
        print(*shlex.split(line), sep="\t", file=process.stdin, flush=True)
        watchdog = threading.Timer(PATIENCE_SECONDS, process.terminate)
        watchdog.start()
        answer = process.stdout.readline()
        watchdog.cancel()
        if not answer:
            process.wait()
            raise SystemExit(f"surface: 'apex {line}' did not return")
        code, out, err = answer.split(" ")
        return Done(int(code), bytes.fromhex(out).decode(), bytes.fromhex(err).decode())

    def close(self) -> None:
        for process in self._processes.values():
            process.terminate()
            process.wait()
