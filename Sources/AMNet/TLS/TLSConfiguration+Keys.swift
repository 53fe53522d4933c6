import NIOSSL

extension TLSConfiguration {
    /// Adds P-521 and Ed25519 to the library's defaults, so that peers may have every kind of key that Go accepts.
    mutating func acceptAllKindsOfKey() {
        verifySignatureAlgorithms = [
            .ecdsaSecp256R1Sha256, .rsaPssRsaeSha256, .rsaPkcs1Sha256, .ed25519,
            .ecdsaSecp384R1Sha384, .rsaPssRsaeSha384, .rsaPkcs1Sha384,
            .ecdsaSecp521R1Sha512, .rsaPssRsaeSha512, .rsaPkcs1Sha512, .rsaPkcs1Sha1,
        ]
        // Before TLS 1.3, a certificate's curve must also be offered for the key exchange. So add P-521 here
        // too.
        curves = [.x25519_MLKEM768, .x25519, .secp256r1, .secp384r1, .secp521r1]
    }
}
