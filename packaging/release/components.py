"""The software of others in a release, with versions and licences."""

import json
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from platform import freedesktop_os_release
from subprocess import run
from urllib.parse import quote

from files import ROOT, File, Tree, as_json, output, read

BUILD = ROOT / ".build-release"
SWIFT_LICENCE = "Apache-2.0 WITH Swift-exception"
GCC_LICENCE = "GPL-3.0-or-later WITH GCC-exception-3.1"

# The SPDX licence of each archive and Swift package that may be linked in.
LICENCES = {
    "libcrypt.a": "LGPL-2.1-or-later",
    "libcrypto.a": "Apache-2.0",
    "libgcc_eh.a": GCC_LICENCE,
    "libre2.a": "BSD-3-Clause",
    "libsqlite3.a": "blessing",
    "libstdc++.a": GCC_LICENCE,
    "libxxhash.a": "BSD-2-Clause",
    "libyaml.a": "MIT",
    "libz.a": "Zlib",
    "swift-atomics": SWIFT_LICENCE,
    "swift-collections": SWIFT_LICENCE,
    "swift-nio": "Apache-2.0",
    "swift-nio-http2": "Apache-2.0",
    "swift-nio-ssl": "Apache-2.0",
}


@dataclass(frozen=True, order=True)
class Component:
    name: str
    version: str
    package_url: str
    # An SPDX expression; empty if only the texts say it.
    licence: str
    texts: tuple[Path, ...]
    # The name and the version of a Debian package's source, to which advisories refer.
    source: tuple[str, str] | None = None


def licence_of(name: str) -> str:
    if name not in LICENCES:
        raise SystemExit(f"release: {name} is linked in; add its licence to {__file__}")
    return LICENCES[name]


def distribution() -> tuple[str, str]:
    """The name and the version of the system that builds, such as `debian` and `12`."""
    system = freedesktop_os_release()
    if "VERSION_ID" not in system:
        raise SystemExit("release: /etc/os-release has no VERSION_ID, which scanners need; use Debian 12")
    return system["ID"], system["VERSION_ID"]


def debian_packages(paths: Iterable[Path], licence: str = "") -> list[Component]:
    """The packages that installed the files."""
    # dpkg knows a file either with /usr or without it, and complains about the other path.
    spellings = [(str(path.resolve()), str(path.resolve()).removeprefix("/usr")) for path in paths]
    search = ["dpkg-query", "--search", *(path for pair in spellings for path in pair)]
    lines = run(search, capture_output=True, text=True, check=False).stdout
    owners = {path: package for package, path in re.findall(r"^(\S+): (.+)$", lines, re.MULTILINE)}
    packages = set()
    for path, short_path in spellings:
        if not (package := owners.get(path) or owners.get(short_path)):
            raise SystemExit(f"release: {path} belongs to no Debian package, so its version is unknown")
        packages.add(package)
    system, release = distribution()
    fields = "${Package} ${Version} ${Architecture} ${source:Package} ${source:Version}\n"
    components = []
    for line in output("dpkg-query", "--show", "--showformat", fields, *sorted(packages)).splitlines():
        name, version, architecture, source, source_version = line.split()
        url = (
            f"pkg:deb/{system}/{quote(name)}@{quote(version)}"
            f"?arch={architecture}&distro={system}-{release}&upstream={quote(source)}"
        )
        texts = (Path(f"/usr/share/doc/{name}/copyright"),)
        components.append(Component(name, version, url, licence, texts, (source, source_version)))
    return components


def swift_packages() -> Iterator[Component]:
    objects = (BUILD / "release/amserver.product/Objects.LinkFileList").read_text()
    for pin in json.loads(read("Package.resolved").content)["pins"]:
        name, version = pin["identity"], pin["state"]["version"]
        checkout = BUILD / "checkouts" / name
        if any(f"/{module.name}.build/" in objects for module in (checkout / "Sources").iterdir()):
            location = pin["location"].removeprefix("https://").removesuffix(".git")
            # NIOWebSocket brings FreeBSD's SHA-1, whose terms stand only in its own files.
            patterns = ("LICENSE.txt", "NOTICE.txt", "Sources/CNIOSHA1/include/CNIOSHA1.h")
            texts = tuple(path for pattern in patterns for path in checkout.glob(pattern))
            yield Component(name, version, f"pkg:swift/{location}@{version}", licence_of(name), texts)


def vendored_libraries() -> Iterator[Component]:
    """The C libraries that SwiftNIO contains. Advisories name them, not SwiftNIO."""
    ssl = BUILD / "checkouts/swift-nio-ssl"
    commit = (ssl / "Sources/CNIOBoringSSL/hash.txt").read_text().split()[-1]
    url = f"pkg:github/google/boringssl@{commit}"
    yield Component("boringssl", commit, url, "Apache-2.0", (ssl / "LICENSE.txt",))
    parser = BUILD / "checkouts/swift-nio/Sources/CNIOLLHTTP"
    header = (parser / "include/c_nio_llhttp.h").read_text()
    version = ".".join(re.findall(r"define LLHTTP_VERSION_\w+ (\d+)", header))
    yield Component("llhttp", version, f"pkg:github/nodejs/llhttp@v{version}", "MIT", (parser / "LICENSE",))


def swift_runtime() -> Component:
    toolchain = json.loads(output("swiftc", "-print-target-info"))
    version = re.findall(r"Swift version (\S+)", toolchain["compilerVersion"])[0]
    text = Path(toolchain["paths"]["runtimeResourcePath"]).parents[1] / "share/swift/LICENSE.txt"
    url = f"pkg:github/swiftlang/swift@swift-{version}-RELEASE"
    return Component("swift", version, url, SWIFT_LICENCE, (text,))


def linked() -> list[Component]:
    """What is inside the programs."""
    components = [swift_runtime(), *swift_packages(), *vendored_libraries()]
    for archive in map(Path, re.findall(r"--remap-inputs=.+=(.+)", output("scripts/link-options.sh"))):
        components += debian_packages([archive], licence_of(archive.name))
    return sorted(components)


def licence_texts(components: list[Component]) -> Tree:
    """A folder for each component, and the common licences that Debian's texts refer to."""
    tree: Tree = {}
    for component in components:
        for path in component.texts:
            tree[f"{component.name}/{path.name}"] = text = read(path)
            for name in re.findall(rb"/usr/share/(common-licenses/[\w.-]*\w)", text.content):
                if (common := Path("/usr/share", name.decode())).is_file():
                    tree[name.decode()] = read(common)
    return tree


def library_entry(component: Component) -> dict[str, object]:
    """A component of CycloneDX, with the names that advisories use."""
    # Those of a Swift package name its repository, such as github.com/apple/swift-nio.
    repository = re.match(r"pkg:swift/(.+)@", component.package_url)
    entry: dict[str, object] = {
        "type": "library",
        "bom-ref": component.package_url,
        "name": repository[1] if repository else component.name,
        "version": component.version,
        "purl": component.package_url,
        "licenses": [{"expression": component.licence}] if component.licence else [],
    }
    if component.source:
        # Grype reads the URL's `upstream`, and Trivy only these. In an image, Trivy may prefer this entry to
        # dpkg's record of the same package, so both must have the same source.
        name, version = component.source
        entry["properties"] = [
            {"name": "aquasecurity:trivy:SrcName", "value": name},
            {"name": "aquasecurity:trivy:SrcVersion", "value": version},
        ]
    return entry


def bill_of_materials(subject: dict[str, object], timestamp: str, components: list[Component]) -> File:
    """A CycloneDX document."""
    listed = [library_entry(component) for component in components]
    # Without this component, Trivy skips all Debian packages.
    name, release = distribution()
    system = {"type": "operating-system", "bom-ref": f"{name}-{release}", "name": name, "version": release}
    return as_json(
        {
            "bomFormat": "CycloneDX",
            "specVersion": "1.5",
            "version": 1,
            "metadata": {"timestamp": timestamp, "component": subject | {"bom-ref": "amserver"}},
            "components": [*listed, system],
            "dependencies": [{"ref": "amserver", "dependsOn": [entry["bom-ref"] for entry in listed]}],
        }
    )
