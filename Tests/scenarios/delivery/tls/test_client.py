"""Notifications over HTTPS, with the system's libcurl and with other versions of it."""

import argparse
import os
import re
from pathlib import Path

from scenarios.delivery.tls import test_caches as https_caches
from scenarios.delivery.tls.site import PROTOCOLS, Site
from scenarios.delivery.tls.steps import expect_failure, notify, proxy_context, relay, webhook
from scenarios.support.machine import ROOT, eventually

UNKNOWN = "certificate signed by unknown authority"


def no_receiver_uses_a_connection_with_the_certificates_of_another(site: Site, command: list[str]) -> None:
    for protocol in PROTOCOLS:
        url, own = site.url(protocol), site.write("own.pem", site.certificate.read_text())
        webhooks = {
            "known": webhook(url, cert_file="stranger.crt", key_file="stranger.key"),
            "system": webhook(url),
            "careless": webhook(url, ca_file="stranger.crt", insecure_skip_verify=True),
            "own": webhook(url, ca_file=own.name),
            "wrong": webhook(url, ca_file="stranger.crt"),
            "misnamed": webhook(url, server_name="other.test"),
        }
        site.serve(command, webhooks)
        for receiver in ("known", "system", "careless", "own"):
            [message] = notify(site, receiver)
            assert message.protocol == protocol, message
            assert message.client == ("CN=stranger" if receiver == "known" else ""), message
        expect_failure(site, "wrong", UNKNOWN)
        expect_failure(site, "misnamed", "valid for localhost, works.test, not other.test")
        own.write_text((site.folder / "stranger.crt").read_text())
        expect_failure(site, "own", UNKNOWN, number=1)


def a_proxy_and_the_server_behind_it_are_both_verified(site: Site, command: list[str]) -> None:
    site.write("both.pem", (site.folder / "stranger.crt").read_text() + site.certificate.read_text())
    with relay(site.receiver_ports["HTTP/1.1"], proxy=proxy_context(site, "stranger")) as port:
        files = {"both": "both.pem", "proxy": "stranger.crt", "server": site.certificate.name}
        proxy = f"https://works.test:{port}"
        site.serve(command, {name: webhook(site.url(), proxy, ca_file=file) for name, file in files.items()})
        notify(site, "both")
        # libcurl 7.88 and 8.14 lose the reason when they send the TLS alert through the proxy's own TLS.
        expect_failure(site, "proxy", f"({UNKNOWN}|EOF|TLS connect error: error:00000000)")
        expect_failure(site, "server", UNKNOWN)


def a_name_that_hangs_delays_only_its_own_receiver(site: Site, command: list[str]) -> None:
    webhooks = {
        "direct": webhook("http://hangs.test/") | {"timeout": "200ms"},
        "proxied": webhook(site.url(), "http://hangs.test", ca_file="tls.crt") | {"timeout": "200ms"},
        "unknown": webhook("http://unknown.test/"),
        "pager": webhook(site.url(host="works.test")),
    }
    site.serve(command, webhooks)
    expect_failure(site, "direct", "timeout")
    expect_failure(site, "proxied", "timeout")
    expect_failure(site, "unknown", "lookup unknown.test: no such host")
    notify(site, "pager", groups=20)
    assert "receiver=pager" not in site.log("server")


def handshakes_that_hang_give_way(site: Site, command: list[str]) -> None:
    with relay(site.receiver_ports["HTTP/2"], lost=20) as port:
        site.serve(command, {"pager": webhook(f"https://127.0.0.1:{port}/")})
        site.fire("pager", groups=30)
        eventually("the other ten arrive", lambda: len(site.messages("pager")) >= 10)
        assert "handshake timeout" not in site.log("server")


def the_connections_of_a_storm_share_their_authorities(site: Site, command: list[str]) -> None:
    site.serve(command, {"system": webhook(site.url()), "own": webhook(site.url(), ca_file=site.bundle.name)})
    site.webhook.answer_time = 600
    for receiver in ("system", "own"):
        notify(site, receiver)
        before = site.memory()
        connections = {message.connection for message in notify(site, receiver, groups=80, first=1)}
        # A parsed bundle takes 700 kB and more.
        each = (site.memory() - before) // len(connections)
        assert len(connections) == 80 and each < 400_000, f"{len(connections)} connections of {each} bytes"
    site.webhook.answer_time = 0


def a_low_limit_on_open_files_is_a_warning(site: Site, command: list[str]) -> None:
    for limit, is_low in ((4096, True), (16384, False)):
        site.serve(["prlimit", f"--nofile={limit}", *command], {})
        eventually("the start is logged", lambda: "Listening on" in site.log("server"))
        assert ("The limit on open files is low" in site.log("server")) == is_low


def the_source_needs_nothing_that_the_headers_lack(site: Site, prefix: Path) -> None:
    """Compiles the C files, and one that names each constant of libcurl that the Swift files use."""
    swift = "".join(path.read_text() for path in (ROOT / "Sources/AMHTTPClient").rglob("*.swift"))
    names = sorted(set(re.findall(r"\bCURL[A-Z]*_\w+", re.sub("//.*", "", swift))))
    uses = site.write("uses.c", f'#include "shim.h"\nlong used[] = {{{", ".join(names)}}};\n')
    module = ROOT / "Sources/CCurl"
    site.run(
        *("clang", "-fsyntax-only", "-Werror", "-isystem", prefix / "include", "-I", module / "include"),
        *(uses, *module.glob("*.c")),
    )


SCENARIOS = (
    no_receiver_uses_a_connection_with_the_certificates_of_another,
    a_proxy_and_the_server_behind_it_are_both_verified,
    a_name_that_hangs_delays_only_its_own_receiver,
    handshakes_that_hang_give_way,
    the_connections_of_a_storm_share_their_authorities,
    *https_caches.SCENARIOS,
    a_low_limit_on_open_files_is_a_warning,
)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("amserver", type=os.path.abspath)
    parser.add_argument("prefixes", nargs="*", type=Path, help="folders with lib and include of a libcurl")
    parser.add_argument("--only", default="", help="a pattern for the names of the scenarios")
    options = parser.parse_args()
    chosen = [scenario for scenario in SCENARIOS if re.search(options.only, scenario.__name__)]
    if not chosen:
        parser.error("no scenario has such a name")
    with Site() as site:
        site.issue("stranger")
        site.run("clang", "-shared", "-fPIC", "-o", "lookup.so", ROOT / "Tests/Conformance/hanging_lookup.c")
        for prefix in [*map(Path.resolve, options.prefixes), None]:
            command = ["env", "LD_PRELOAD=./lookup.so", options.amserver]
            if prefix:
                the_source_needs_nothing_that_the_headers_lack(site, prefix)
                command.insert(1, f"LD_LIBRARY_PATH={prefix}/lib")
            for scenario in chosen:
                scenario(site, command)
                print(f"ok: {prefix.name if prefix else 'system'}:", scenario.__name__.replace("_", " "))
            loaded = Path(f"/proc/{site.processes['server'].pid}/maps").read_text()
            assert not prefix or f"{prefix}/lib/libcurl" in loaded, "the server has loaded another libcurl"


if __name__ == "__main__":
    main()
