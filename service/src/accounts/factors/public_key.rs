//! Parses the COSE public keys of passkeys (RFC 9052), and verifies signatures.

use ciborium::Value;
use ring::agreement::{self, ECDH_P256, EphemeralPrivateKey};
use ring::rand::SystemRandom;
use ring::signature::{
    ECDSA_P256_SHA256_ASN1, ED25519, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};

/// COSE ids of the supported algorithms, in order of preference: ES256, EdDSA, RS256.
pub(super) const ALGORITHMS: [i64; 3] = [-7, -8, -257];

/// Nesting limit for CBOR from an authenticator.
const MAX_DEPTH: usize = 8;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum PublicKey {
    /// The point in uncompressed form.
    Es256(Vec<u8>),
    EdDsa(Vec<u8>),
    Rs256 {
        n: Vec<u8>,
        e: Vec<u8>,
    },
}

type CborEntries = Vec<(Value, Value)>;

/// Reads the CBOR map at the start of `bytes`. Returns its entries, and the bytes that follow it.
pub(super) fn read_map(mut bytes: &[u8]) -> Option<(CborEntries, &[u8])> {
    let value: Value = ciborium::de::from_reader_with_recursion_limit(&mut bytes, MAX_DEPTH).ok()?;
    Some((value.into_map().ok()?, bytes))
}

impl PublicKey {
    /// Parses the key at the start of `bytes`. Returns the key, and the bytes that follow it.
    pub(super) fn parse(bytes: &[u8]) -> Option<(Self, &[u8])> {
        let (fields, rest) = read_map(bytes)?;
        let field = |label: i64| fields.iter().find(|(found, _)| *found == Value::from(label)).map(|(_, value)| value);
        let number = |label| i64::try_from(field(label)?.as_integer()?).ok();
        let bytes = |label| field(label)?.as_bytes().cloned();
        // Label 1 is the key type, 3 the algorithm, and -1 the curve or the modulus.
        let key = match (number(1)?, number(3)?) {
            (2, -7) if number(-1) == Some(1) => Self::Es256([vec![4], bytes(-2)?, bytes(-3)?].concat()),
            (1, -8) if number(-1) == Some(6) => Self::EdDsa(bytes(-2)?),
            (3, -257) => Self::Rs256 { n: bytes(-1)?, e: bytes(-2)? },
            _ => return None,
        };
        Some((key, rest))
    }

    /// Returns whether the key is well-formed. A passkey signs nothing at registration, so a bad key would otherwise
    /// fail only later.
    pub(super) fn is_valid(&self) -> bool {
        let is_odd = |number: &[u8]| number.first() != Some(&0) && number.last().is_some_and(|byte| byte % 2 == 1);
        match self {
            // A key agreement is the only way to make `ring` check that a point is on the curve.
            Self::Es256(point) => EphemeralPrivateKey::generate(&ECDH_P256, &SystemRandom::new())
                .and_then(|own| {
                    agreement::agree_ephemeral(own, &agreement::UnparsedPublicKey::new(&ECDH_P256, point), |_| ())
                })
                .is_ok(),
            Self::EdDsa(x) => x.len() == 32,
            Self::Rs256 { n, e } => {
                (256..=1024).contains(&n.len()) && is_odd(n) && e.len() <= 4 && is_odd(e) && e != &[1]
            }
        }
    }

    /// Returns whether `signature` is a valid signature of `message` for this key.
    pub(super) fn verifies(&self, message: &[u8], signature: &[u8]) -> bool {
        let verified = match self {
            Self::Es256(point) => UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, point).verify(message, signature),
            Self::EdDsa(x) => UnparsedPublicKey::new(&ED25519, x).verify(message, signature),
            Self::Rs256 { n, e } => {
                RsaPublicKeyComponents { n, e }.verify(&RSA_PKCS1_2048_8192_SHA256, message, signature)
            }
        };
        verified.is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ring::rand::SystemRandom;
    use ring::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, Ed25519KeyPair, KeyPair as _};

    const MESSAGE: &[u8] = b"message";

    /// The modulus of an RSA key, and its signature of [`MESSAGE`].
    const RSA_FIXTURE: [&str; 2] = [
        "81fc93c357615e5dca8b87d3195ed81de48aa4948ea280bfa383b25b2aec4a9179de0378715a8495ee9f4fb63d9d147fc80714f\
         2fc588541bc9878d3c2f3925fa18fb34c474740d13d5184577b1181072192cffb91a6510e977181c07400af57de15a2b4f69b4c\
         d819fdbdd30e31e235a6efc9910a23396531d356d5a40902a7312233ae8864c2caf57194ee8cc0ee1f9bc0e97fdc695aa96258f\
         88c23cd4e6c5a6ff2ca4921c7e2f390c52fb2d01c8727d59c8efb536db9a961d615b054a492894006f9c9b651ebc9c803ec7183\
         c2fecb5bf427f2372cbb30f916d48b46843849121d21b926b4fa4128a39e9e1a8fb2cf9f73a9281a21ffd5cd23df47fd42eb",
        "444773baed0477c9ec2086bd1ea5afae882ea17179827cb6f1fa6637ee19f0b8d14d4f5ad9e6637904e8e479fb59efe95384f3e\
         68de5ea27ce8f495f1edaf787b2db40ddedda1502ebf1bd68667a75d31abe8b01422e38aa883a78cb02ca2374ddafa23b95e206\
         60966656d616c09ac23bd7a50056d5f0690916619ed9c6c68409ccf3189c07ed0576a80961d3e239e6a446c525a613e3faf323d\
         88d28640d387734ad7bcd1ba7e2daac6738bba84fa276f61c101abc7429ab7d222421de51cdbf47f655f4bd5fd0ac5f78a0baea\
         2f50fbeea88405d40e4e6630cd837aed59fa97fa7bc0d5659129c917832bb4e08e08679492f69bb3e4ff71035ebc9c9d08b0",
    ];

    /// Parses the key, and asserts that it accepts only the right message and signature.
    fn assert_key_verifies(key: &[&[u8]], signature: &[u8]) {
        let bytes = [&key.concat()[..], b"rest"].concat();
        let (key, rest) = PublicKey::parse(&bytes).unwrap();
        assert_eq!(rest, b"rest");
        assert!(key.is_valid() && key.verifies(MESSAGE, signature));
        assert!(!key.verifies(b"other", signature) && !key.verifies(MESSAGE, &signature[1..]));
        for length in 0..bytes.len() - rest.len() {
            assert_eq!(PublicKey::parse(&bytes[..length]), None, "{length}");
        }
    }

    #[test]
    fn es256_key_verifies_its_signature() {
        let random = SystemRandom::new();
        let pkcs8 = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, &random).unwrap();
        let pair = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, pkcs8.as_ref(), &random).unwrap();
        let (x, y) = pair.public_key().as_ref()[1..].split_at(32);
        let key = [&b"\xa5\x01\x02\x03\x26\x20\x01\x21\x58\x20"[..], x, b"\x22\x58\x20", y];
        assert_key_verifies(&key, pair.sign(&random, MESSAGE).unwrap().as_ref());
    }

    #[test]
    fn ed25519_key_verifies_its_signature() {
        let pkcs8 = Ed25519KeyPair::generate_pkcs8(&SystemRandom::new()).unwrap();
        let pair = Ed25519KeyPair::from_pkcs8(pkcs8.as_ref()).unwrap();
        let key = [&b"\xa4\x01\x01\x03\x27\x20\x06\x21\x58\x20"[..], pair.public_key().as_ref()];
        assert_key_verifies(&key, pair.sign(MESSAGE).as_ref());
    }

    #[test]
    fn rs256_key_verifies_its_signature() {
        let [n, signature] = RSA_FIXTURE.map(|text| hex::decode(text).unwrap());
        let key = [&b"\xa4\x01\x03\x03\x39\x01\x00\x20\x59\x01\x00"[..], &n, b"\x21\x43\x01\x00\x01"];
        assert_key_verifies(&key, &signature);
    }

    #[test]
    fn malformed_and_unsupported_keys_are_rejected() {
        let secp256k1 = [&b"\xa5\x01\x02\x03\x38\x2e\x20\x08\x21\x58\x20"[..], &[1; 32], b"\x22\x58\x20", &[1; 32]];
        let endless = b"\xa1\x01\x5a\xff\xff\xff\xff";
        for bytes in [
            &secp256k1.concat()[..],
            endless,
            b"\xbb\xff\xff\xff\xff\xff\xff\xff\xff",
            &[0x81; 1000],
            b"\xa0",
            b"\xbf",
            b"\x01",
            b"{}",
        ] {
            assert_eq!(PublicKey::parse(bytes), None, "{bytes:?}");
        }
    }
}
