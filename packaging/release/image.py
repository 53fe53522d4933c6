"""The container images, as archives in the OCI layout that `docker load` also reads."""

import json
import re
from hashlib import sha256
from pathlib import Path

from components import BUILD, Component, debian_packages
from contents import Contents
from files import File, Folder, Link, Tree, as_json, as_tar, below, compressed, output, read

NOBODY = 65534
BUSYBOX = Path("/bin/busybox")
ZONES = Path("/usr/share/zoneinfo")
# The bundle in /etc/ssl would add the authorities of the machine that builds.
AUTHORITIES = Path("/usr/share/ca-certificates/mozilla")
# What the programs, or glibc for them, load at run time.
LOADED = ("libcurl.so.4", "librdkafka.so.1", "libgcc_s.so.1")
MEDIA_TYPE = "application/vnd.oci.image."


class Layer:
    def __init__(self, name: str, tree: Tree, time: int) -> None:
        archive = as_tar(tree, time)
        self.diff_id = "sha256:" + sha256(archive).hexdigest()
        self.blob = File(compressed(archive))
        # For the Dockerfile.
        (BUILD / f"layer-{name}.tar.gz").write_bytes(self.blob.content)


def libraries_of(*programs: Path) -> list[Path]:
    return sorted({Path(path) for path in re.findall(r"(/\S+) \(0x", output("ldd", *programs))})


def package_records(packages: list[Component]) -> Tree:
    """Where scanners look for the packages of an image without dpkg."""
    records: Tree = {p.name: File(output("dpkg-query", "--status", p.name).encode()) for p in packages}
    return below("var/lib/dpkg/status.d", records)


def system_files() -> tuple[Tree, list[Component]]:
    """What the programs need around them, and the packages that it comes from."""
    loaded = [Path(output("clang", f"-print-file-name={name}").strip()) for name in LOADED]
    libraries = loaded + libraries_of(BUILD / "release/amserver", BUSYBOX, *loaded)
    authorities = sorted(AUTHORITIES.glob("*.crt"))
    packages = debian_packages([*libraries, authorities[0], ZONES / "UTC"])
    zones: Tree = {
        str(path.relative_to("/")): Link(str(path.readlink())) if path.is_symlink() else read(path)
        for path in ZONES.rglob("*")
        if path.is_file() and path.relative_to(ZONES).parts[0] not in ("localtime", "posix", "right")
    }
    tree: Tree = {
        **{str(path.relative_to("/")): read(path, 0o755) for path in libraries},
        **zones,
        **package_records(packages),
        "etc/ssl/certs/ca-certificates.crt": File(b"\n".join(path.read_bytes() for path in authorities)),
        "etc/os-release": read("/etc/os-release"),
        # Trivy recognises Debian only by this file.
        "etc/debian_version": read("/etc/debian_version"),
        "etc/nsswitch.conf": File(b"hosts: files dns\n"),
        # Container engines take HOME from here, so users mount `.aws` where Alertmanager's image has it.
        "etc/passwd": File(b"root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/home:/bin/sh\n"),
        "etc/group": File(b"root:x:0:\nnobody:x:65534:\n"),
        **{name: Folder() for name in ("dev", "proc", "sys")},
        "home": Folder(owner=NOBODY),
        "root": Folder(0o700),
        "tmp": Folder(0o1777),
    }
    return tree, packages


def layers(contents: Contents) -> list[Layer]:
    """The system, the programs and the shell. The first two are the image without a shell."""
    system, packages = system_files()
    programs: Tree = {
        **below("bin", contents.programs),
        "bin/alertmanager": Link("amserver"),
        # Entry point scripts write the configuration when the container starts.
        "etc/alertmanager": Folder(owner=NOBODY),
        "etc/alertmanager/alertmanager.yml": File(read("packaging/alertmanager.yml").content, owner=NOBODY),
        "alertmanager": Folder(0o775, NOBODY),
        **below("usr/share/doc/amserver", contents.notices(contents.linked + packages)),
    }
    busybox = debian_packages([BUSYBOX])
    shell: Tree = {
        **{f"bin/{name}": Link("busybox") for name in output(BUSYBOX, "--list").split()},
        "bin/busybox": read(BUSYBOX, 0o755),
        "usr/bin/env": Link("../../bin/env"),
        **package_records(busybox),
        **below("usr/share/doc/amserver", contents.notices(contents.linked + packages + busybox)),
    }
    trees = {"system": system, "programs": programs, "shell": shell}
    return [Layer(name, tree, contents.time) for name, tree in trees.items()]


def health_check(instruction: str) -> dict[str, object]:
    """Converts `--start-period=90s CMD […]` to `StartPeriod`, in nanoseconds, and `Test`."""
    options, _, command = instruction.partition("CMD ")
    check: dict[str, object] = {"Test": ["CMD", *json.loads(command)]}
    for option in options.split():
        name, _, value = option.partition("=")
        number: int = int(value) if name == "--retries" else int(value.removesuffix("s")) * 10**9
        check[name.title().replace("-", "")] = number
    return check


def settings(contents: Contents) -> dict[str, object]:
    """How a container runs, as the Dockerfile says it."""
    said = dict(re.findall(r"^([A-Z]+) (.+)$", read("Dockerfile").content.decode(), re.MULTILINE))
    labels = {
        "title": "AMServer",
        "version": contents.version,
        "revision": contents.commit,
        "licenses": "Apache-2.0",
    }
    return {
        "User": said["USER"],
        "Env": [said["ENV"]],
        "WorkingDir": said["WORKDIR"],
        "Volumes": {said["VOLUME"]: {}},
        "ExposedPorts": {port: {} for port in said["EXPOSE"].split()},
        "Healthcheck": health_check(said["HEALTHCHECK"]),
        "Entrypoint": json.loads(said["ENTRYPOINT"]),
        "Cmd": json.loads(said["CMD"]),
        "Labels": {f"org.opencontainers.image.{name}": value for name, value in labels.items()},
    }


def blob_path(blob: File) -> str:
    return "blobs/sha256/" + sha256(blob.content).hexdigest()


def descriptor(blob: File, kind: str) -> dict[str, object]:
    digest = "sha256:" + sha256(blob.content).hexdigest()
    return {"mediaType": MEDIA_TYPE + kind, "digest": digest, "size": len(blob.content)}


def image(contents: Contents, tag: str, stack: list[Layer]) -> File:
    blobs = [layer.blob for layer in stack]
    config = as_json(
        {
            "created": contents.timestamp,
            "architecture": contents.architecture,
            "os": "linux",
            "config": settings(contents),
            "rootfs": {"type": "layers", "diff_ids": [layer.diff_id for layer in stack]},
        }
    )
    manifest = as_json(
        {
            "schemaVersion": 2,
            "mediaType": MEDIA_TYPE + "manifest.v1+json",
            "config": descriptor(config, "config.v1+json"),
            "layers": [descriptor(blob, "layer.v1.tar+gzip") for blob in blobs],
        }
    )
    name = f"amserver:{tag}"
    names = {
        "org.opencontainers.image.ref.name": tag,
        "io.containerd.image.name": f"docker.io/library/{name}",
    }
    listed = descriptor(manifest, "manifest.v1+json") | {"annotations": names}
    for_docker = {"Config": blob_path(config), "RepoTags": [name], "Layers": list(map(blob_path, blobs))}
    layout: Tree = {
        "oci-layout": as_json({"imageLayoutVersion": "1.0.0"}),
        "index.json": as_json({"schemaVersion": 2, "manifests": [listed]}),
        "manifest.json": as_json([for_docker]),
        **{blob_path(blob): blob for blob in (config, manifest, *blobs)},
    }
    return File(as_tar(layout, contents.time))
