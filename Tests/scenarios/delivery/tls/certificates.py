"""Makes the keys and chains for test_certificates.py."""

import functools
import ipaddress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.asymmetric.types import CertificateIssuerPrivateKeyTypes
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

# Many recipes for a home-made certificate have `keyUsage = keyEncipherment, dataEncipherment`.
NO_SIGNING = "RSA, no signing"
CURVES = {"P-256": ec.SECP256R1(), "P-384": ec.SECP384R1(), "P-521": ec.SECP521R1()}
KEYS = ("RSA", *CURVES, "Ed25519", NO_SIGNING)
CHAINS = (
    *("self-signed", "root", "intermediate sent", "intermediate trusted"),
    *("old root first", "old root last", "intermediate renewed"),
)
BROKEN_CHAINS = ("intermediate missing", "expired", "other name", "old root only", "intermediate expired")


@dataclass(frozen=True)
class Files:
    certificate: str
    key: str
    authority: str
    # The same without outdated certificates, which Python's OpenSSL would not pass over.
    current_authority: str


@functools.cache
def key_of(kind: str, holder: str) -> CertificateIssuerPrivateKeyTypes:
    if kind in CURVES:
        return ec.generate_private_key(CURVES[kind])
    if kind == "Ed25519":
        return ed25519.Ed25519PrivateKey.generate()
    return rsa.generate_private_key(65537, 2048)


def certificate(kind: str, holder: str, issuer: str, fault: str = "") -> bytes:
    """The holder "old root" has the name of "root" and another key. No extension tells them apart."""
    now = datetime.now(UTC)
    builder = x509.CertificateBuilder(
        subject_name=x509.Name.from_rfc4514_string("CN=" + holder.removeprefix("old ")),
        issuer_name=x509.Name.from_rfc4514_string("CN=" + issuer.removeprefix("old ")),
        public_key=key_of(kind, holder).public_key(),
        serial_number=x509.random_serial_number(),
    )
    builder = builder.not_valid_before(now - timedelta(2))
    builder = builder.not_valid_after(now + timedelta(-1 if fault == "expired" else 1))
    builder = builder.add_extension(x509.BasicConstraints(holder != "leaf", None), critical=True)
    if holder == "leaf":
        address = ipaddress.ip_address("127.0.0.2" if fault == "other name" else "127.0.0.1")
        builder = builder.add_extension(x509.SubjectAlternativeName([x509.IPAddress(address)]), False)
        if kind == NO_SIGNING:
            builder = builder.add_extension(x509.KeyUsage(False, False, True, True, *[False] * 5), False)
    digest = None if kind == "Ed25519" else hashes.SHA256()
    return builder.sign(key_of(kind, issuer), digest).public_bytes(Encoding.PEM)


def issue(folder: Path, kind: str, chain: str) -> Files:
    """A certificate for both ends of a connection. Its authorities have the same kind of key."""
    root, intermediate = certificate(kind, "root", "root"), certificate(kind, "intermediate", "root")
    issuer = "leaf" if chain == "self-signed" else "intermediate" if "intermediate" in chain else "root"
    leaf = certificate(kind, "leaf", issuer, fault=chain)
    old_root = certificate(kind, "old root", "old root")
    expired = certificate(kind, "intermediate", "root", fault="expired")
    sent = {
        "intermediate sent": intermediate,
        "intermediate renewed": intermediate,
        "intermediate expired": expired,
    }
    current = {"self-signed": leaf, "intermediate trusted": intermediate}.get(chain, root)
    trusted = {
        "old root first": old_root + root,
        "old root last": root + old_root,
        "old root only": old_root,
        "intermediate renewed": expired + root,
        "intermediate expired": expired + root,
    }
    contents = {
        "leaf.crt": leaf + sent.get(chain, b""),
        "leaf.key": key_of(kind, "leaf").private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()),
        "authority.crt": trusted.get(chain, current),
        "current.crt": current,
    }
    for name, content in contents.items():
        (folder / name).write_bytes(content)
    return Files(*(str(folder / name) for name in contents))
