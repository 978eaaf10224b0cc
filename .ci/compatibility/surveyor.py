"""Runs the commands of one build, asks its HTTP port, and notes the names in what comes back."""

import http.client
import json
import re
import shlex
import urllib.parse
from dataclasses import dataclass, field
from pathlib import Path

from commands import PATIENCE_SECONDS, Commands

# Their keys are data, not fields: the faults, rare paths and pairs of feature and fault that a seed has met.
TABLES = (".faults", ".marks", ".meetings", ".idleFaults", ".exemptions")
BODIES = {"PUT": "v", "POST": "{}"}
WATCHED = "/v1/kv/{a}1"
OPTION = re.compile(r"^ {2,6}(--?\w[\w-]*(?:, --?\w[\w-]*)*)", re.MULTILINE)
SAMPLE = re.compile(r"^(\w+)(?:\{(.*)\})? ", re.MULTILINE)


@dataclass
class Surface:
    lines: set[str] = field(default_factory=set)
    empty: set[str] = field(default_factory=set)  # fields that were null or an empty list
    troubles: list[str] = field(default_factory=list)  # why a probe found nothing

    def hides(self, line: str) -> bool:
        """Whether a field is inside one that never had content, such as the list of failures of a good run."""
        return any(
            line.startswith((outer + ".", outer + "[]"))
            and not any(seen.startswith((outer + ".", outer + "[]")) for seen in self.lines)
            for outer in self.empty
        )

    def add_json(self, path: str, value: object) -> None:
        if isinstance(value, dict):
            for name, inner in value.items():
                inner_path = f"{path}.{'*' if name.isdigit() or path.endswith(TABLES) else name}"
                self.lines.add(inner_path)
                self.add_json(inner_path, inner)
        elif isinstance(value, list):
            for inner in value:
                self.add_json(path + "[]", inner)
        if value is None or value == [] or (value == {} and path.endswith(TABLES)):
            self.empty.add(path)

    def add_text(self, source: str, text: str) -> bool:
        """Notes the fields of a JSON text, or of the lines that are JSON. False if there are none."""
        try:
            values = [json.loads(text)]
        except ValueError:
            values = [json.loads(line) for line in text.splitlines() if line.startswith("{")]
        for value in values:
            self.add_json(f"json {source}: ", value)
        return bool(values)


def common_fields(messages: str) -> str:
    """One object with the fields that the first lines of a log all have. Other fields depend on what has happened."""
    objects = [json.loads(line) for line in messages.splitlines() if line.startswith("{")][:5]
    return json.dumps({name: 0 for name in objects[0] if all(name in other for other in objects)}) if objects else ""


class Surveyor:
    def __init__(self, checkout: Path, place: Path) -> None:
        self.apex = str(checkout.resolve() / "apex")
        self.place = place
        self.commands = Commands(checkout, place)
        self.surface = Surface()
        self.flags: dict[str, set[str]] = {}  # by command
        self.probed: set[str] = set()

    def require(self, line: str) -> str:
        done = self.commands.run(line)
        if done.code != 0:
            raise SystemExit(f"surface: 'apex {line}' failed:\n{done.out}{done.err}")
        return done.out

    def read_help(self, command: str) -> list[str]:
        """Notes a command and its flags. Returns its subcommands."""
        text = self.require(f"{command} --help")
        self.flags[command] = {flag for names in OPTION.findall(text) for flag in names.split(", ")}
        self.surface.lines.add(f"command {command}".strip())
        self.surface.lines.update(" ".join(f"flag {command} {flag}".split()) for flag in self.flags[command])
        listed = text.partition("\nCommands:\n")[2].partition("\n\n")[0]
        if not command and not listed:  # grouped by task
            listed = text.partition("\nOptions:\n")[2].partition("\nExit codes")[0]
        return [f"{command} {name}".strip() for name in re.findall(r"^  (\w[\w-]*)", listed, re.MULTILINE)]

    def probe(self, command: str, arguments: str = "", kind: str = "") -> None:
        """Notes the fields that a command prints with --json, unless the build lacks the command or a flag."""
        words = shlex.split(arguments if "--json" in arguments else f"--json {arguments}")
        if not {word for word in words if word.startswith("--")} <= self.flags.get(command, set()):
            return
        self.probed.add(command)
        done = self.commands.run(f"{command} {shlex.join(words)}")
        text = common_fields(done.out) if command == "logs" else done.out
        if not self.surface.add_text(f"{command} {kind}".strip(), text):
            self.surface.troubles.append(f"'apex {command} {arguments}' printed no JSON: {done.err}")

    def request(self, port: int, method: str, path: str) -> str:
        """Notes a route with its status, and the fields or metrics of its answer. A watch gets one change."""
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE_SECONDS)
        try:
            connection.request(method, urllib.parse.quote(path, safe="/?&="), body=BODIES.get(method))
            answer = connection.getresponse()
            kind = answer.getheader("Content-Type", "")
            if "event-stream" in kind:
                answer.readline()  # the watch has begun
                self.request(port, "PUT", WATCHED)
                data = (line for line in answer if line.startswith(b'data: {"'))
                body = next(data, b"data: ").removeprefix(b"data: ").decode()
            else:
                body = answer.read().decode()
        finally:
            connection.close()
        self.surface.lines.add(f"route {method} {path} {answer.status}")
        if path == "/metrics":
            self.add_metrics(body)
        elif "json" in kind or "event-stream" in kind:
            self.surface.add_text(f"{method} {path}", body)
        return body

    def add_metrics(self, page: str) -> None:
        for name, labels in SAMPLE.findall(page):
            self.surface.lines.add(f"metric {name}")
            self.surface.lines.update(f"metric {name} {label}" for label in re.findall(r'(?:^|,)(\w+)="', labels))
