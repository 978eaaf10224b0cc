"""Builds the client's packages for pip (PEP 517 and PEP 660), with the standard library alone.

pip downloads every other backend before it builds, even one that is installed. That fails without a network.
``./apex dist`` writes a wheel with the same files, and needs no Python for it.
"""

import base64
import hashlib
import io
import tarfile
import tomllib
import zipfile
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
FIELDS = {
    "name": "Name",
    "version": "Version",
    "description": "Summary",
    "requires-python": "Requires-Python",
    "license": "License-Expression",
    "license-files": "License-File",
    "classifiers": "Classifier",
}
WHEEL = b"Wheel-Version: 1.0\nGenerator: apexkv\nRoot-Is-Purelib: true\nTag: py3-none-any\n"


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    """Writes the wheel, and returns its file's name."""
    return _wheel(wheel_directory, _modules())


def build_editable(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    """Writes a wheel that only points to these sources, for ``pip install -e``."""
    return _wheel(wheel_directory, {"apexkv.pth": f"{ROOT / 'src'}\n".encode()})


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    """Writes the archive of the sources, and returns its file's name."""
    files = {f"src/{name}": content for name, content in _modules().items()}
    for name in ("LICENSE", "README.md", "pyproject.toml", "backend/apexkv_build.py"):
        files[name] = (ROOT / name).read_bytes()
    files["PKG-INFO"] = _metadata()
    top = _name_and_version()
    with tarfile.open(Path(sdist_directory, f"{top}.tar.gz"), "w:gz") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(f"{top}/{name}")
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return f"{top}.tar.gz"


def _project() -> dict[str, Any]:
    """The table [project] of pyproject.toml."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]
    unknown = sorted(project.keys() - FIELDS.keys() - {"readme"})
    if unknown:
        raise ValueError(f"pyproject.toml has {unknown}, which would be lost. Add them to FIELDS in {__file__}.")
    return project


def _name_and_version() -> str:
    return "{name}-{version}".format_map(_project())


def _metadata() -> bytes:
    project = _project()
    lines = ["Metadata-Version: 2.4"]
    for key, field in FIELDS.items():
        values = project[key] if isinstance(project[key], list) else [project[key]]
        lines += [f"{field}: {value}" for value in values]
    lines += ["Description-Content-Type: text/markdown", "", ""]
    return "\n".join(lines).encode() + Path(ROOT, project["readme"]).read_bytes()


def _modules() -> dict[str, bytes]:
    sources = ROOT / "src"
    files = [file for file in (sources / "apexkv").rglob("*") if file.suffix in (".py", ".typed")]
    return {file.relative_to(sources).as_posix(): file.read_bytes() for file in files}


def _wheel(directory: str, modules: dict[str, bytes]) -> str:
    info = f"{_name_and_version()}.dist-info"
    files = dict(sorted(modules.items()))
    files[f"{info}/METADATA"] = _metadata()
    files[f"{info}/WHEEL"] = WHEEL
    files[f"{info}/licenses/LICENSE"] = (ROOT / "LICENSE").read_bytes()
    record = "".join(f"{name},sha256={_digest(content)},{len(content)}\n" for name, content in files.items())
    files[f"{info}/RECORD"] = f"{record}{info}/RECORD,,\n".encode()
    wheel = f"{_name_and_version()}-py3-none-any.whl"
    with zipfile.ZipFile(Path(directory, wheel), "w") as archive:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name, (2026, 1, 1, 0, 0, 0))
            entry.external_attr = 0o100644 << 16
            archive.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return wheel


def _digest(content: bytes) -> str:
    return base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
