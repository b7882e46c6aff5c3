//! A software passkey that produces the WebAuthn responses a browser would send.
#![allow(dead_code, reason = "the tests of the server use other parts")]

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use governance::ids::LoginId;
use ring::rand::SystemRandom;
use ring::signature::{
    ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, Ed25519KeyPair, KeyPair as _, RSA_PKCS1_SHA256, RsaKeyPair,
    RsaPublicKeyComponents,
};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

const USER_PRESENT: u8 = 1;
const USER_VERIFIED: u8 = 1 << 2;
const HAS_CREDENTIAL_DATA: u8 = 1 << 6;

enum KeyPair {
    Es256(EcdsaKeyPair),
    Ed25519(Ed25519KeyPair),
    Rs256(RsaKeyPair),
}

pub struct Passkey {
    key_pair: KeyPair,
    /// The public key in COSE format.
    pub public_key: Vec<u8>,
    /// The signature counter.
    pub counter: u32,
    /// Whether the passkey sets the "user verified" flag.
    pub verifies_user: bool,
    /// Additional flags for the authenticator data.
    pub flags: u8,
    /// The login that the passkey sends as its user handle.
    pub owner: Option<LoginId>,
    /// The origin in the client data.
    pub origin: &'static str,
    pub domain: &'static str,
    /// The origin of the top-level page, when signing inside a frame.
    pub top_origin: Option<&'static str>,
}

impl Passkey {
    pub fn new() -> Self {
        let pkcs8 = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, &SystemRandom::new()).unwrap();
        Self::from_pkcs8(pkcs8.as_ref())
    }

    /// Creates a passkey from an ES256, Ed25519 or RS256 private key.
    pub fn from_pkcs8(der: &[u8]) -> Self {
        let es256 = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, der, &SystemRandom::new());
        let (public_key, pair) = if let Ok(pair) = es256 {
            let (x, y) = pair.public_key().as_ref()[1..].split_at(32);
            (es256_key(x, y), KeyPair::Es256(pair))
        } else if let Ok(pair) = Ed25519KeyPair::from_pkcs8_maybe_unchecked(der) {
            (ed25519_key(pair.public_key().as_ref()), KeyPair::Ed25519(pair))
        } else {
            let pair = RsaKeyPair::from_pkcs8(der).unwrap();
            let RsaPublicKeyComponents::<Vec<u8>> { n, e } = pair.public().into();
            (rs256_key(&n, &e), KeyPair::Rs256(pair))
        };
        let (origin, domain) = ("https://countersign.example", "countersign.example");
        Self {
            key_pair: pair,
            public_key,
            counter: 0,
            verifies_user: true,
            flags: 0,
            owner: None,
            origin,
            domain,
            top_origin: None,
        }
    }

    /// Returns a registration response with an attestation object.
    pub fn registration_response(&self, challenge: &str) -> String {
        let object = [
            &b"\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData"[..],
            &cbor_byte_string(&self.authenticator_data_with_key()),
        ]
        .concat();
        let mut answer = self.base_response("webauthn.create", challenge);
        answer["attestationObject"] = URL_SAFE_NO_PAD.encode(object).into();
        answer.to_string()
    }

    /// Signs the challenge and returns the assertion response.
    pub fn assertion_response(&mut self, challenge: &str) -> String {
        self.counter += 1;
        let data = self.authenticator_data(0);
        let message = [&data[..], &Sha256::digest(self.client_data("webauthn.get", challenge))[..]].concat();
        let mut answer = self.base_response("webauthn.get", challenge);
        answer["authenticatorData"] = URL_SAFE_NO_PAD.encode(data).into();
        answer["signature"] = URL_SAFE_NO_PAD.encode(self.sign(&message)).into();
        answer["user"] = self.owner.map(|owner| URL_SAFE_NO_PAD.encode(owner.0)).into();
        answer.to_string()
    }

    fn sign(&self, message: &[u8]) -> Vec<u8> {
        match &self.key_pair {
            KeyPair::Es256(pair) => pair.sign(&SystemRandom::new(), message).unwrap().as_ref().to_vec(),
            KeyPair::Ed25519(pair) => pair.sign(message).as_ref().to_vec(),
            KeyPair::Rs256(pair) => {
                let mut signature = vec![0; pair.public().modulus_len()];
                pair.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), message, &mut signature).unwrap();
                signature
            }
        }
    }

    fn base_response(&self, kind: &str, challenge: &str) -> Value {
        let client_data = URL_SAFE_NO_PAD.encode(self.client_data(kind, challenge));
        json!({ "id": URL_SAFE_NO_PAD.encode(self.id()), "clientData": client_data })
    }

    fn id(&self) -> Vec<u8> {
        Sha256::digest(&self.public_key).to_vec()
    }

    fn client_data(&self, kind: &str, challenge: &str) -> String {
        let mut data = json!({ "type": kind, "challenge": challenge, "origin": self.origin, "crossOrigin": false });
        if let Some(origin) = self.top_origin {
            data["topOrigin"] = origin.into();
        }
        data.to_string()
    }

    fn authenticator_data(&self, flags: u8) -> Vec<u8> {
        let flags = flags | self.flags | USER_PRESENT | if self.verifies_user { USER_VERIFIED } else { 0 };
        [&Sha256::digest(self.domain)[..], &[flags], &self.counter.to_be_bytes()].concat()
    }

    fn authenticator_data_with_key(&self) -> Vec<u8> {
        [
            &self.authenticator_data(HAS_CREDENTIAL_DATA)[..],
            &[0_u8; 16],
            &32_u16.to_be_bytes(),
            &self.id(),
            &self.public_key,
        ]
        .concat()
    }
}

pub fn es256_key(x: &[u8], y: &[u8]) -> Vec<u8> {
    [&b"\xa5\x01\x02\x03\x26\x20\x01\x21"[..], &cbor_byte_string(x), b"\x22", &cbor_byte_string(y)].concat()
}

pub fn ed25519_key(x: &[u8]) -> Vec<u8> {
    [&b"\xa4\x01\x01\x03\x27\x20\x06\x21"[..], &cbor_byte_string(x)].concat()
}

pub fn rs256_key(n: &[u8], e: &[u8]) -> Vec<u8> {
    [&b"\xa4\x01\x03\x03\x39\x01\x00\x20"[..], &cbor_byte_string(n), b"\x21", &cbor_byte_string(e)].concat()
}

fn cbor_byte_string(value: &[u8]) -> Vec<u8> {
    let head = match u16::try_from(value.len()).unwrap().to_be_bytes() {
        [0, length @ ..24] => vec![0x40 | length],
        [0, length] => vec![0x58, length],
        [high, low] => vec![0x59, high, low],
    };
    [&head[..], value].concat()
}
