//! Passkeys: the server's part of Web Authentication (W3C, level 3, sections 7.1 and 7.2).
//!
//! A browser signs a challenge that works once. Attestation isn't asked for: it would say who made the authenticator, and
//! none is refused.
//!
//! `ring` checks the signatures, and `ciborium` reads the CBOR. We don't use `webauthn-rs`: versions 0.6.2 and 0.6.3 can't verify
//! Ed25519 signatures, so stored passkeys of that kind would stop working. Earlier versions need OpenSSL.

use super::public_key::{ALGORITHMS, PublicKey, read_map};
use crate::store::logins::Login;
use crate::{Error, System, secret};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use governance::ids::LoginId;
use serde::Deserialize;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use url::Url;

/// How long a browser may take, in milliseconds.
const PATIENCE: u64 = 5 * 60 * 1000;

/// The longest name of a passkey, in bytes.
const CREDENTIAL_MOST: usize = 1023;

/// A new challenge: 32 random bytes.
pub fn challenge() -> String {
    URL_SAFE_NO_PAD.encode(secret::key())
}

/// Where passkeys belong to: the public address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Site {
    origin: String,
    domain: String,
}

impl Site {
    /// The site of this installation; `None` where browsers have no passkeys: without TLS, and at an IP address.
    pub(super) fn of(system: &System) -> Option<Self> {
        Self::at(system.base_url())
    }

    fn at(address: &str) -> Option<Self> {
        let url = Url::parse(address).ok()?;
        let domain = url.domain()?.to_owned();
        let local = domain == "localhost" || domain.ends_with(".localhost");
        (url.scheme() == "https" || local).then(|| Self { origin: url.origin().ascii_serialization(), domain })
    }

    /// What `navigator.credentials.create` takes. Texts stand for bytes (base64url).
    pub(super) fn creation(&self, challenge: &str, owner: &Login, known: &[String]) -> Value {
        let algorithms = ALGORITHMS.map(|algorithm| json!({ "type": "public-key", "alg": algorithm }));
        json!({
            "challenge": challenge,
            "rp": { "id": self.domain, "name": "Countersign" },
            "user": { "id": handle(owner.id), "name": owner.email, "displayName": owner.name },
            "pubKeyCredParams": algorithms,
            "excludeCredentials": descriptors(known),
            "authenticatorSelection": { "residentKey": "preferred", "userVerification": "preferred" },
            "attestation": "none",
            "timeout": PATIENCE,
        })
    }

    /// What `navigator.credentials.get` takes: for the `known` passkeys, or for any if there are none.
    pub(super) fn request(&self, challenge: &str, known: &[String], verification: Verification) -> Value {
        json!({
            "challenge": challenge,
            "rpId": self.domain,
            "allowCredentials": descriptors(known),
            "userVerification": match verification {
                Verification::Required => "required",
                Verification::Preferred => "preferred",
            },
            "timeout": PATIENCE,
        })
    }

    /// Checks a new passkey.
    pub(super) fn created(&self, challenge: &str, answer: &Answer) -> Option<Created> {
        self.check(answer, "webauthn.create", challenge)?;
        let data = answer.attested_data()?;
        let data = AuthenticatorData::read(&data)?;
        if !self.owns(&data) || !data.has(PRESENT | HAS_KEY) {
            return None;
        }
        // The model of the authenticator comes first.
        let (length, rest) = data.rest.get(16..)?.split_at_checked(2)?;
        let length = usize::from(u16::from_be_bytes(length.try_into().ok()?));
        let (credential, key) = rest.split_at_checked(length)?;
        let (_, rest) = PublicKey::read(key).filter(|(key, _)| key.is_valid())?;
        let key = &key[..key.len() - rest.len()];
        let named = (1..=CREDENTIAL_MOST).contains(&length);
        named.then(|| Created {
            credential: URL_SAFE_NO_PAD.encode(credential),
            key: URL_SAFE_NO_PAD.encode(key),
            first_use: data.signed(),
        })
    }

    /// Checks a signature by the passkey with this key. Gives how often it signed.
    pub(super) fn signed(&self, challenge: &str, answer: &Answer, key: &str) -> Option<Signed> {
        self.check(answer, "webauthn.get", challenge)?;
        let data = AuthenticatorData::read(&answer.authenticator_data)?;
        let key = URL_SAFE_NO_PAD.decode(key).ok()?;
        let (key, _) = PublicKey::read(&key)?;
        let message = [&answer.authenticator_data[..], &Sha256::digest(&answer.client_data)[..]].concat();
        let good = self.owns(&data) && data.has(PRESENT) && key.verifies(&message, &answer.signature);
        good.then(|| data.signed())
    }

    /// Whether the browser did what it was asked for, on a page of this site.
    fn check(&self, answer: &Answer, kind: &str, challenge: &str) -> Option<()> {
        let client: ClientData = serde_json::from_slice(&answer.client_data).ok()?;
        let right = client.kind == kind && client.challenge == challenge && client.origin == self.origin;
        let is_framed = client.cross_origin || client.top_origin.is_some_and(|top| top != self.origin);
        // Without a challenge, a signature would work again and again.
        (right && !challenge.is_empty() && !is_framed).then_some(())
    }

    fn owns(&self, data: &AuthenticatorData<'_>) -> bool {
        *data.site == Sha256::digest(&self.domain)[..]
    }
}

/// Whether a passkey must check who uses it, or only that someone is there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verification {
    Required,
    Preferred,
}

/// A new passkey. Its id and its public key are in base64url.
pub(super) struct Created {
    pub credential: String,
    pub key: String,
    pub first_use: Signed,
}

/// What a signature says besides.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Signed {
    /// How often the passkey signed; 0 if it doesn't count.
    pub counter: i64,
    /// Whether it checked who used it: by a fingerprint, a face or a PIN.
    pub verified: bool,
}

/// By which name a passkey knows whose it is.
pub(super) fn handle(login: LoginId) -> String {
    URL_SAFE_NO_PAD.encode(login.0)
}

fn descriptors(credentials: &[String]) -> Vec<Value> {
    credentials.iter().map(|id| json!({ "type": "public-key", "id": id })).collect()
}

/// What `public/passkey-step.js` sends: the browser's answer, its bytes in base64url.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct Answer {
    /// The passkey's name.
    pub id: String,
    /// Whose it says that it is.
    pub user: Option<String>,
    #[serde(deserialize_with = "bytes")]
    client_data: Vec<u8>,
    #[serde(deserialize_with = "bytes")]
    authenticator_data: Vec<u8>,
    #[serde(deserialize_with = "bytes")]
    signature: Vec<u8>,
    #[serde(deserialize_with = "bytes")]
    attestation_object: Vec<u8>,
}

impl Answer {
    /// Reads it.
    ///
    /// # Errors
    /// [`Error::Invalid`] with the field `passkey`.
    pub(super) fn read(text: &str) -> Result<Self, Error> {
        serde_json::from_str(text).map_err(|_| refused())
    }

    /// Returns the authenticator data of a new passkey. Pages of release 0.2.0 send it without the attestation object.
    fn attested_data(&self) -> Option<Vec<u8>> {
        if self.attestation_object.is_empty() {
            return Some(self.authenticator_data.clone());
        }
        let (fields, _) = read_map(&self.attestation_object)?;
        fields.into_iter().find(|(name, _)| name.as_text() == Some("authData"))?.1.into_bytes().ok()
    }
}

/// The answer to everything that is wrong with a passkey: only the browser's own mistakes and forgeries come here.
pub(super) fn refused() -> Error {
    Error::field("passkey", t!(second_factor.passkey_unchecked))
}

fn bytes<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Vec<u8>, D::Error> {
    let text = String::deserialize(deserializer)?;
    URL_SAFE_NO_PAD.decode(text).map_err(serde::de::Error::custom)
}

/// What the browser says of the page that asked.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ClientData {
    #[serde(rename = "type")]
    kind: String,
    challenge: String,
    origin: String,
    #[serde(default)]
    cross_origin: bool,
    top_origin: Option<String>,
}

/// Someone touched it.
const PRESENT: u8 = 1;
/// It checked who.
const VERIFIED: u8 = 1 << 2;
/// It can be backed up, and it is.
const BACKUP_ELIGIBLE: u8 = 1 << 3;
const BACKED_UP: u8 = 1 << 4;
/// It says its public key.
const HAS_KEY: u8 = 1 << 6;

/// What the authenticator says.
struct AuthenticatorData<'a> {
    /// The hash of the site's domain.
    site: &'a [u8],
    flags: u8,
    counter: u32,
    rest: &'a [u8],
}

impl<'a> AuthenticatorData<'a> {
    fn read(bytes: &'a [u8]) -> Option<Self> {
        let (site, rest) = bytes.split_at_checked(32)?;
        let (flags, rest) = rest.split_first()?;
        let (counter, rest) = rest.split_at_checked(4)?;
        let data = Self { site, flags: *flags, counter: u32::from_be_bytes(counter.try_into().ok()?), rest };
        (data.has(BACKUP_ELIGIBLE) || !data.has(BACKED_UP)).then_some(data)
    }

    fn signed(&self) -> Signed {
        Signed { counter: self.counter.into(), verified: self.has(VERIFIED) }
    }

    const fn has(&self, flags: u8) -> bool {
        self.flags & flags == flags
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passkeys_belong_to_a_domain_with_tls_or_to_this_machine() {
        let site = |address| Site::at(address).map(|site| (site.origin, site.domain));
        let at = |origin: &str, domain: &str| Some((origin.to_owned(), domain.to_owned()));
        let tools = "https://tools.example.com";
        assert_eq!(site("https://tools.example.com/countersign"), at(tools, "tools.example.com"));
        assert_eq!(site("https://tools.example.com:8443"), at("https://tools.example.com:8443", "tools.example.com"));
        assert_eq!(site("http://localhost:3000"), at("http://localhost:3000", "localhost"));
        for none in ["http://tools.example.com", "https://192.0.2.1", "http://127.0.0.1:3000", "http://[::1]:3000"] {
            assert_eq!(site(none), None, "{none}");
        }
    }
}
