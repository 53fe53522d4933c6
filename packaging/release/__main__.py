"""Packs the release build into dist/: archive, Debian package, images, symbols, bill of materials and checksums."""

import platform
import re
import shutil
from hashlib import sha256

import debian_package
from contents import Contents, unit
from files import ROOT, File, Tree, as_tar, below, compressed, read, write
from image import image, layers


def archive_files(contents: Contents) -> Tree:
    # The page moves out of docs/guides/, and its relative links with it.
    install_page = re.sub(rb"\]\((?!#|https?:)", b"](docs/guides/", read("docs/guides/install.md").content)
    return {
        # Copies, because scripts extract a single program, which fails for a link.
        **dict.fromkeys(("alertmanager", *contents.programs), contents.programs["amserver"]),
        "alertmanager.yml": read("packaging/alertmanager.yml"),
        "amserver.service": unit("archive"),
        "INSTALL.md": File(install_page),
        "Package.resolved": read("Package.resolved"),
        **{f"man/{name}": page for name, page in contents.man_pages.items()},
        **{f"completions/amtool.{shell}": script for shell, script in contents.completions.items()},
        **contents.manual,
        "OVERVIEW.md": contents.manual["README.md"],
        "README.md": read("packaging/archive-readme.txt"),
        **contents.notices(contents.linked),
    }


def main() -> None:
    contents = Contents()
    version, architecture = contents.version, contents.architecture
    name = f"amserver-{version}-linux-{platform.machine()}"
    folder = below(name, archive_files(contents))
    stack = layers(contents)
    artifacts = {
        f"{name}.tar.gz": File(compressed(as_tar(folder, contents.time))),
        f"{debian_package.NAME}_{version}_{architecture}.deb": debian_package.package(contents),
        f"{name}.image.tar": image(contents, version, stack),
        f"{name}.distroless.tar": image(contents, f"{version}-distroless", stack[:-1]),
        f"{name}.debug": contents.symbols,
        f"{name}.cdx.json": contents.bill_of_materials(contents.linked),
        f"amserver-{version}.schema.json": read("api/alertmanager.schema.json"),
    }
    sums = "".join(f"{sha256(file.content).hexdigest()}  {path}\n" for path, file in artifacts.items())
    shutil.rmtree(ROOT / "dist", ignore_errors=True)
    write(below("dist", {**folder, **artifacts, "SHA256SUMS": File(sums.encode())}), ROOT, contents.time)
    for path, file in artifacts.items():
        print(f"{len(file.content) / 1e6:5.1f} MB  dist/{path}")
    print(f"AMServer {version}, commit {contents.commit}, for glibc {contents.glibc} or newer")


main()
