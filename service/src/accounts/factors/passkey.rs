//! Passkeys: the server side of Web Authentication (W3C, level 3, sections 7.1 and 7.2).
//!
//! The browser signs a single-use challenge. We don't request attestation, because it only identifies the
//! authenticator's vendor and all vendors are accepted.
//!
//! `ring` checks the signatures, and `ciborium` reads the CBOR. We don't use `webauthn-rs`: versions 0.6.2 and 0.6.3
//! can't verify Ed25519 signatures, so stored passkeys of that kind would stop working. Earlier versions need OpenSSL.

use super::public_key::{ALGORITHMS, PublicKey, read_map};
use crate::store::identity::logins::Login;
use crate::{Error, System, secret};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use governance::ids::LoginId;
use serde::Deserialize;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use url::Url;

const PROMPT_TIMEOUT_MS: u64 = 5 * 60 * 1000;

const MAX_CREDENTIAL_ID_BYTES: usize = 1023;

/// Generates a challenge of 32 random bytes, in base64url.
pub fn challenge() -> String {
    URL_SAFE_NO_PAD.encode(secret::key())
}

/// The WebAuthn relying party: the origin and domain of the server's base URL.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RelyingParty {
    origin: String,
    domain: String,
}

impl RelyingParty {
    /// Returns `None` if browsers don't support passkeys at the base URL: at an IP address, or without TLS outside
    /// localhost.
    pub(super) fn for_system(system: &System) -> Option<Self> {
        Self::from_url(system.base_url())
    }

    fn from_url(base_url: &str) -> Option<Self> {
        let url = Url::parse(base_url).ok()?;
        let domain = url.domain()?.to_owned();
        let is_localhost = domain == "localhost" || domain.ends_with(".localhost");
        (url.scheme() == "https" || is_localhost).then(|| Self { origin: url.origin().ascii_serialization(), domain })
    }

    /// Builds the options for `navigator.credentials.create`. Binary values are base64url strings.
    pub(super) fn creation_options(&self, challenge: &str, owner: &Login, existing_ids: &[String]) -> Value {
        let algorithms = ALGORITHMS.map(|algorithm| json!({ "type": "public-key", "alg": algorithm }));
        json!({
            "challenge": challenge,
            "rp": { "id": self.domain, "name": "Countersign" },
            "user": { "id": user_handle(owner.id), "name": owner.email, "displayName": owner.name },
            "pubKeyCredParams": algorithms,
            "excludeCredentials": credential_descriptors(existing_ids),
            "authenticatorSelection": { "residentKey": "preferred", "userVerification": "preferred" },
            "attestation": "none",
            "timeout": PROMPT_TIMEOUT_MS,
        })
    }

    /// Builds the options for `navigator.credentials.get`. If `allowed_ids` is empty, any passkey is allowed.
    pub(super) fn request_options(
        &self,
        challenge: &str,
        allowed_ids: &[String],
        verification: UserVerification,
    ) -> Value {
        json!({
            "challenge": challenge,
            "rpId": self.domain,
            "allowCredentials": credential_descriptors(allowed_ids),
            "userVerification": match verification {
                UserVerification::Required => "required",
                UserVerification::Preferred => "preferred",
            },
            "timeout": PROMPT_TIMEOUT_MS,
        })
    }

    pub(super) fn verify_registration(&self, challenge: &str, answer: &PasskeyResponse) -> Option<NewPasskey> {
        self.check_client_data(answer, "webauthn.create", challenge)?;
        let data = answer.attested_data()?;
        let data = AuthenticatorData::parse(&data)?;
        if !self.matches_rp_id_hash(&data) || !data.has_flags(USER_PRESENT | HAS_CREDENTIAL_DATA) {
            return None;
        }
        // Skip the 16-byte AAGUID, which identifies the authenticator's model.
        let (length, rest) = data.rest.get(16..)?.split_at_checked(2)?;
        let length = usize::from(u16::from_be_bytes(length.try_into().ok()?));
        let (credential, key) = rest.split_at_checked(length)?;
        let (_, rest) = PublicKey::parse(key).filter(|(key, _)| key.is_valid())?;
        let key = &key[..key.len() - rest.len()];
        let is_id_length_valid = (1..=MAX_CREDENTIAL_ID_BYTES).contains(&length);
        is_id_length_valid.then(|| NewPasskey {
            credential: URL_SAFE_NO_PAD.encode(credential),
            key: URL_SAFE_NO_PAD.encode(key),
            first_use: data.passkey_use(),
        })
    }

    /// Verifies a signature against the passkey's public `key`, and returns the signature counter and verification
    /// flag.
    pub(super) fn verify_assertion(&self, challenge: &str, answer: &PasskeyResponse, key: &str) -> Option<PasskeyUse> {
        self.check_client_data(answer, "webauthn.get", challenge)?;
        let data = AuthenticatorData::parse(&answer.authenticator_data)?;
        let key = URL_SAFE_NO_PAD.decode(key).ok()?;
        let (key, _) = PublicKey::parse(&key)?;
        let message = [&answer.authenticator_data[..], &Sha256::digest(&answer.client_data)[..]].concat();
        let is_valid =
            self.matches_rp_id_hash(&data) && data.has_flags(USER_PRESENT) && key.verifies(&message, &answer.signature);
        is_valid.then(|| data.passkey_use())
    }

    /// Checks that the client data has the expected type, challenge and origin, and doesn't come from a cross-origin
    /// frame.
    fn check_client_data(&self, answer: &PasskeyResponse, kind: &str, challenge: &str) -> Option<()> {
        let client: ClientData = serde_json::from_slice(&answer.client_data).ok()?;
        let is_expected = client.kind == kind && client.challenge == challenge && client.origin == self.origin;
        let is_framed = client.cross_origin || client.top_origin.is_some_and(|top| top != self.origin);
        // Refuse an empty challenge, because its signature could be replayed.
        (is_expected && !challenge.is_empty() && !is_framed).then_some(())
    }

    fn matches_rp_id_hash(&self, data: &AuthenticatorData<'_>) -> bool {
        *data.rp_id_hash == Sha256::digest(&self.domain)[..]
    }
}

/// Whether a passkey must verify its user, or only needs to confirm user presence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum UserVerification {
    Required,
    Preferred,
}

/// A newly registered passkey. The credential id and the public key are in base64url.
pub(super) struct NewPasskey {
    pub credential: String,
    pub key: String,
    pub first_use: PasskeyUse,
}

/// The authenticator's state at one use of a passkey.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PasskeyUse {
    /// The signature counter, or 0 if the authenticator has none.
    pub counter: i64,
    /// Whether the authenticator verified the user by fingerprint, face or PIN.
    pub verified: bool,
}

/// Returns the WebAuthn user handle, which a passkey stores to identify its login.
pub(super) fn user_handle(login: LoginId) -> String {
    URL_SAFE_NO_PAD.encode(login.0)
}

fn credential_descriptors(credentials: &[String]) -> Vec<Value> {
    credentials.iter().map(|id| json!({ "type": "public-key", "id": id })).collect()
}

/// The browser's WebAuthn response, as sent by `public/passkey-step.js`. Binary values are in base64url.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct PasskeyResponse {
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

impl PasskeyResponse {
    /// Parses the JSON response. Fails with [`Error::Invalid`] on the field `passkey`.
    pub(super) fn parse(text: &str) -> Result<Self, Error> {
        serde_json::from_str(text).map_err(|_| invalid_passkey_error())
    }

    /// Returns the authenticator data of a new passkey.
    fn attested_data(&self) -> Option<Vec<u8>> {
        let (fields, _) = read_map(&self.attestation_object)?;
        fields.into_iter().find(|(name, _)| name.as_text() == Some("authData"))?.1.into_bytes().ok()
    }
}

/// Returns the generic error for a failed passkey check. Only browser bugs and forgeries cause it.
pub(super) fn invalid_passkey_error() -> Error {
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
const USER_PRESENT: u8 = 1;
const USER_VERIFIED: u8 = 1 << 2;
const BACKUP_ELIGIBLE: u8 = 1 << 3;
const BACKED_UP: u8 = 1 << 4;
/// The authenticator data includes a credential id and a public key.
const HAS_CREDENTIAL_DATA: u8 = 1 << 6;

struct AuthenticatorData<'a> {
    /// The SHA-256 of the relying party's domain.
    rp_id_hash: &'a [u8],
    flags: u8,
    counter: u32,
    rest: &'a [u8],
}

impl<'a> AuthenticatorData<'a> {
    fn parse(bytes: &'a [u8]) -> Option<Self> {
        let (site, rest) = bytes.split_at_checked(32)?;
        let (flags, rest) = rest.split_first()?;
        let (counter, rest) = rest.split_at_checked(4)?;
        let data =
            Self { rp_id_hash: site, flags: *flags, counter: u32::from_be_bytes(counter.try_into().ok()?), rest };
        (data.has_flags(BACKUP_ELIGIBLE) || !data.has_flags(BACKED_UP)).then_some(data)
    }

    fn passkey_use(&self) -> PasskeyUse {
        PasskeyUse { counter: self.counter.into(), verified: self.has_flags(USER_VERIFIED) }
    }

    const fn has_flags(&self, flags: u8) -> bool {
        self.flags & flags == flags
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passkeys_require_an_https_domain_or_localhost() {
        let site = |address| RelyingParty::from_url(address).map(|site| (site.origin, site.domain));
        let at = |origin: &str, domain: &str| Some((origin.to_owned(), domain.to_owned()));
        let tools = "https://tools.example.com";
        assert_eq!(site("https://tools.example.com/countersign"), at(tools, "tools.example.com"));
        assert_eq!(site("https://tools.example.com:8443"), at("https://tools.example.com:8443", "tools.example.com"));
        assert_eq!(site("http://localhost:3000"), at("http://localhost:3000", "localhost"));
        for unsupported in
            ["http://tools.example.com", "https://192.0.2.1", "http://127.0.0.1:3000", "http://[::1]:3000"]
        {
            assert_eq!(site(unsupported), None, "{unsupported}");
        }
    }
}
