"""The Debian package. It has the name of Debian's own: under another one, a later purge of that package would
delete the state."""

from datetime import UTC, datetime
from email.utils import format_datetime
from hashlib import md5
from pathlib import Path
from tempfile import TemporaryDirectory

from contents import Contents, unit
from files import File, Folder, Link, Tree, below, compressed, output, read, template, write

NAME = "prometheus-alertmanager"
COPYRIGHT = """Copyright {year} the AMServer authors.
The licence is in /usr/share/common-licenses/Apache-2.0.
The licences of the libraries that are linked in are in the folder licenses.
"""


def version(contents: Contents) -> str:
    """The epoch puts it above every version of Debian's; the tilde puts 1.0.0-rc.1 below 1.0.0."""
    return "1:" + contents.version.replace("-", "~")


def document(file: File) -> File:
    """Debian's policy asks for the best compression."""
    return File(compressed(file.content, level=9))


def changelog(contents: Contents) -> File:
    date = format_datetime(datetime.fromtimestamp(contents.time, UTC))
    commit = contents.commit[:12]
    return template("packaging/debian/changelog.in", VERSION=version(contents), COMMIT=commit, DATE=date)


def installed_files(contents: Contents) -> Tree:
    pages: Tree = {f"{name}.gz": document(page) for name, page in contents.man_pages.items()}
    return {
        "usr/bin/amserver": contents.programs["amserver"],
        "usr/bin/amtool": Link("amserver"),
        f"usr/bin/{NAME}": Link("amserver"),
        f"usr/lib/systemd/system/{NAME}.service": unit("debian"),
        "usr/share/amserver/alertmanager.yml": read("packaging/alertmanager.yml"),
        "usr/share/amserver/default": read("packaging/debian/default"),
        **below("usr/share/man/man1", pages),
        f"usr/share/man/man1/{NAME}.1.gz": Link("amserver.1.gz"),
        "usr/share/bash-completion/completions/amtool": contents.completions["bash"],
        "usr/share/fish/vendor_completions.d/amtool.fish": contents.completions["fish"],
        "usr/share/zsh/vendor-completions/_amtool": contents.completions["zsh"],
        **below(f"usr/share/doc/{NAME}", contents.manual | contents.notices(contents.linked)),
        f"usr/share/doc/{NAME}/copyright": File(COPYRIGHT.format(year=contents.timestamp[:4]).encode()),
        f"usr/share/doc/{NAME}/changelog.gz": document(changelog(contents)),
        f"usr/share/lintian/overrides/{NAME}": read("packaging/debian/lintian-overrides"),
        "etc/prometheus/alertmanager_templates": Folder(),
        "var/lib/prometheus/alertmanager": Folder(),
    }


def control_files(contents: Contents, installed: Tree) -> Tree:
    files = sorted((path, entry.content) for path, entry in installed.items() if isinstance(entry, File))
    control = template(
        "packaging/debian/control.in",
        VERSION=version(contents),
        ARCHITECTURE=contents.architecture,
        SIZE=str(sum(len(content) // 1024 + 1 for _, content in files)),
        GLIBC=contents.glibc,
    )
    sums = "".join(f"{md5(content).hexdigest()}  {path}\n" for path, content in files)
    scripts = {name: read(f"packaging/debian/{name}", 0o755) for name in ("postinst", "prerm", "postrm")}
    return {"control": control, "md5sums": File(sums.encode()), **scripts}


def package(contents: Contents) -> File:
    installed = installed_files(contents)
    tree = installed | below("DEBIAN", control_files(contents, installed))
    with TemporaryDirectory() as folder:
        write(below(NAME, tree), Path(folder), contents.time)
        options = ["--root-owner-group", "-Zgzip", "-z6"]
        output("dpkg-deb", *options, "--build", Path(folder, NAME), SOURCE_DATE_EPOCH=str(contents.time))
        return read(Path(folder, f"{NAME}.deb"))
