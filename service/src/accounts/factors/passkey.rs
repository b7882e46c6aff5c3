//! Passkeys: the server side of Web Authentication (W3C, level 3, sections 7.1 and 7.2).
//!
//! The browser signs a single-use challenge. We don't request attestation, because it only identifies the
//! authenticator's vendor and all vendors are accepted.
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

/// Time limit for the browser's passkey prompt.
const PATIENCE: u64 = 5 * 60 * 1000;

const CREDENTIAL_MOST: usize = 1023;

/// Generates a challenge of 32 random bytes, in base64url.
pub fn challenge() -> String {
    URL_SAFE_NO_PAD.encode(secret::key())
}

/// The WebAuthn relying party: the origin and domain of the server's base URL.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Site {
    origin: String,
    domain: String,
}

impl Site {
    /// Returns `None` if browsers don't support passkeys at the base URL: at an IP address, or without TLS outside
    /// localhost.
    pub(super) fn of(system: &System) -> Option<Self> {
        Self::at(system.base_url())
    }

    fn at(address: &str) -> Option<Self> {
        let url = Url::parse(address).ok()?;
        let domain = url.domain()?.to_owned();
        let local = domain == "localhost" || domain.ends_with(".localhost");
        (url.scheme() == "https" || local).then(|| Self { origin: url.origin().ascii_serialization(), domain })
    }

    /// Builds the options for `navigator.credentials.create`. Binary values are base64url strings.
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

    /// Builds the options for `navigator.credentials.get`. If `allowed_ids` is empty, any passkey is allowed.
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

    /// Verifies the registration of a new passkey.
    pub(super) fn created(&self, challenge: &str, answer: &Answer) -> Option<Created> {
        self.check(answer, "webauthn.create", challenge)?;
        let data = answer.attested_data()?;
        let data = AuthenticatorData::read(&data)?;
        if !self.owns(&data) || !data.has(PRESENT | HAS_KEY) {
            return None;
        }
        // Skip the 16-byte AAGUID, which identifies the authenticator's model.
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

    /// Verifies a signature against the passkey's public `key`, and returns the signature counter and verification
    /// flag.
    pub(super) fn signed(&self, challenge: &str, answer: &Answer, key: &str) -> Option<Signed> {
        self.check(answer, "webauthn.get", challenge)?;
        let data = AuthenticatorData::read(&answer.authenticator_data)?;
        let key = URL_SAFE_NO_PAD.decode(key).ok()?;
        let (key, _) = PublicKey::read(&key)?;
        let message = [&answer.authenticator_data[..], &Sha256::digest(&answer.client_data)[..]].concat();
        let good = self.owns(&data) && data.has(PRESENT) && key.verifies(&message, &answer.signature);
        good.then(|| data.signed())
    }

    /// Checks that the client data has the expected type, challenge and origin, and doesn't come from a cross-origin
    /// frame.
    fn check(&self, answer: &Answer, kind: &str, challenge: &str) -> Option<()> {
        let client: ClientData = serde_json::from_slice(&answer.client_data).ok()?;
        let right = client.kind == kind && client.challenge == challenge && client.origin == self.origin;
        let is_framed = client.cross_origin || client.top_origin.is_some_and(|top| top != self.origin);
        // With an empty challenge, a signature could be replayed.
        (right && !challenge.is_empty() && !is_framed).then_some(())
    }

    fn owns(&self, data: &AuthenticatorData<'_>) -> bool {
        *data.site == Sha256::digest(&self.domain)[..]
    }
}

/// Whether a passkey must verify its user, or only needs to confirm user presence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verification {
    Required,
    Preferred,
}

/// A newly registered passkey. The credential id and the public key are in base64url.
pub(super) struct Created {
    pub credential: String,
    pub key: String,
    pub first_use: Signed,
}

/// The authenticator's state at one use of a passkey.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Signed {
    /// The signature counter, or 0 if the authenticator has none.
    pub counter: i64,
    /// Whether the authenticator verified the user by fingerprint, face or PIN.
    pub verified: bool,
}

/// Returns the WebAuthn user handle, which a passkey stores to identify its login.
pub(super) fn handle(login: LoginId) -> String {
    URL_SAFE_NO_PAD.encode(login.0)
}

fn descriptors(credentials: &[String]) -> Vec<Value> {
    credentials.iter().map(|id| json!({ "type": "public-key", "id": id })).collect()
}

/// The browser's WebAuthn response, as sent by `public/passkey-step.js`. Binary values are in base64url.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct Answer {
    /// The credential id.
    pub id: String,
    /// The user handle that the passkey reports.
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
    /// Parses the JSON response. Fails with [`Error::Invalid`] on the field `passkey`.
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

/// Returns the generic error for a failed passkey check. Only browser bugs and forgeries cause it.
pub(super) fn refused() -> Error {
    Error::field("passkey", t!(second_factor.passkey_unchecked))
}

/// Deserializes a base64url string into bytes.
fn bytes<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Vec<u8>, D::Error> {
    let text = String::deserialize(deserializer)?;
    URL_SAFE_NO_PAD.decode(text).map_err(serde::de::Error::custom)
}

/// The browser's description of the page that made the WebAuthn call (`clientDataJSON`).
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

// Flags in the authenticator data.
const PRESENT: u8 = 1;
const VERIFIED: u8 = 1 << 2;
const BACKUP_ELIGIBLE: u8 = 1 << 3;
const BACKED_UP: u8 = 1 << 4;
/// The authenticator data includes a credential id and a public key.
const HAS_KEY: u8 = 1 << 6;

/// The parsed authenticator data of a WebAuthn response.
struct AuthenticatorData<'a> {
    /// The SHA-256 of the relying party's domain.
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
