"""The cipher suites of the web port and the cluster port, as OpenSSL's client finds them."""

import json
import socket
import ssl

import pytest

from scenarios.support import free_port

KEYS = {"RSA": ["rsa:2048"], "ECDSA": ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"]}
CIPHERS = ("AES128-GCM-SHA256", "AES256-GCM-SHA384", "CHACHA20-POLY1305", "AES128-SHA", "AES256-SHA")
EVERY_SUITE = "ALL:COMPLEMENTOFALL"


def server_command(machine, program, key, *extensions, **settings):
    """Returns the command, and the web port and the cluster port of its server."""
    machine.run(
        *("openssl", "req", "-x509", "-nodes", "-subj", "/CN=localhost", "-newkey", *KEYS[key]),
        *("-keyout", "node.key", "-out", "node.crt", *(f"-addext={one}" for one in extensions)),
    )
    tls = {"tls_server_config": {"cert_file": "node.crt", "key_file": "node.key", **settings}}
    machine.write("web.yml", json.dumps(tls))
    machine.write("cluster.yml", json.dumps(tls | {"tls_client_config": {"ca_file": "node.crt"}}))
    machine.write("am.yml", "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n")
    web, cluster = free_port(), free_port()
    command = [
        *(program, "--config.file=am.yml", "--storage.path=data"),
        *("--web.config.file=web.yml", f"--web.listen-address=127.0.0.1:{web}"),
        *("--cluster.tls-config=cluster.yml", f"--cluster.listen-address=127.0.0.1:{cluster}"),
    ]
    return command, (web, cluster)


def start(machine, program, key, *extensions, **settings):
    command, ports = server_command(machine, program, key, *extensions, **settings)
    machine.start("server", ports[0], *command)
    return ports


def handshake(port, suites=EVERY_SUITE, version=ssl.TLSVersion.TLSv1_2):
    """The suite and the application protocol that the server chooses, or None if it rejects the offer."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.minimum_version = context.maximum_version = version
    context.set_ciphers(f"{suites}:@SECLEVEL=0")
    context.set_alpn_protocols(["h2", "http/1.1"])
    with socket.create_connection(("127.0.0.1", port)) as line:
        try:
            with context.wrap_socket(line) as tls:
                return tls.cipher()[0], tls.selected_alpn_protocol()
        except ssl.SSLError:
            return None


def accepted_suites(port):
    """Those of TLS 1.2."""
    found = []
    while chosen := handshake(port, ":!".join([EVERY_SUITE, *found])):
        found.append(chosen[0])
    return set(found)


def expect_default_suites(ports, key):
    for port in ports:
        assert accepted_suites(port) == {f"ECDHE-{key}-{cipher}" for cipher in CIPHERS}
        assert handshake(port, version=ssl.TLSVersion.TLSv1_3)


@pytest.mark.ci
@pytest.mark.parametrize("key", KEYS)
def test_the_default_suites_have_forward_secrecy_and_allow_http2(machine, amserver, key):
    web, cluster = start(machine, amserver, key)
    expect_default_suites([web, cluster], key)
    good = f"ECDHE-{key}-{CIPHERS[0]}"
    assert handshake(web, f"AES128-SHA:{good}") == (good, "h2")


@pytest.mark.weekly
@pytest.mark.parametrize("key", KEYS)
def test_alertmanager_has_the_same_default_suites(machine, alertmanager, key):
    expect_default_suites(start(machine, alertmanager, key), key)


@pytest.mark.ci
@pytest.mark.parametrize(
    ("listed", "accepted", "protocol"),
    [
        ("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", {"ECDHE-RSA-AES256-GCM-SHA384"}, "h2"),
        ("TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", {"ECDHE-RSA-AES128-SHA"}, "http/1.1"),
        ("TLS_AES_128_GCM_SHA256", set(), "h2"),
    ],
)
def test_listed_suites_replace_the_default(machine, amserver, listed, accepted, protocol):
    web, cluster = start(machine, amserver, "RSA", cipher_suites=[listed])
    assert accepted_suites(web) == accepted_suites(cluster) == accepted
    assert handshake(web, version=ssl.TLSVersion.TLSv1_3)[1] == protocol


def completes_tls12(machine, port, *options):
    client = ("openssl", "s_client", "-tls1_2", "-cipher", "ALL:@SECLEVEL=0")
    return machine.attempt(*client, "-connect", f"127.0.0.1:{port}", *options).returncode == 0


@pytest.mark.ci
@pytest.mark.parametrize("key", KEYS)
@pytest.mark.parametrize("signer", ["-sigalgs", "-client_sigalgs"], ids=["server", "client"])
def test_no_tls12_handshake_is_signed_with_sha1(machine, amserver, key, signer):
    digests = ["SHA1", "SHA256", "SHA384", "SHA512"]
    options = ("-cert", "node.crt", "-key", "node.key", signer)
    for port in start(machine, amserver, key, client_auth_type="RequireAnyClientCert"):
        accepted = [one for one in digests if completes_tls12(machine, port, *options, f"{key}+{one}")]
        assert accepted == digests[1:]


@pytest.mark.ci
def test_rsa_key_exchange_cannot_be_listed(machine, amserver):
    suite = "TLS_RSA_WITH_AES_128_GCM_SHA256"
    result = machine.attempt(*server_command(machine, amserver, "RSA", cipher_suites=[suite])[0])
    assert result.returncode == 1 and f"unknown cipher: {suite}" in result.stderr


@pytest.mark.ci
def test_the_error_for_an_ec_certificate_that_may_not_sign_names_its_key_usage(machine, amserver):
    usage = "keyUsage=keyEncipherment,dataEncipherment"
    result = machine.attempt(*server_command(machine, amserver, "ECDSA", usage)[0])
    cause = "private key does not match public key, or the certificate's keyUsage lacks digitalSignature"
    assert result.returncode == 1 and f"failed to load X509KeyPair: tls: {cause}" in result.stderr
    # An RSA certificate with that usage still works without RSA key exchange.
    assert handshake(start(machine, amserver, "RSA", usage)[0])
