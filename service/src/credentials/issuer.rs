//! The keys that sign tokens, and the two documents that verifiers read. The keys never enter the database.

use crate::{Error, OrInternal};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chrono::TimeDelta;
use governance::delivery::credentials::TokenClaims;
use governance::ids::OrganizationId;
use governance::wire::credentials::IssuerView;
use ring::rand::SystemRandom;
use ring::signature::{RSA_PKCS1_SHA256, RsaKeyPair, RsaPublicKeyComponents};
use rustls_pki_types::PrivatePkcs8KeyDer;
use rustls_pki_types::pem::PemObject;
use secrecy::{ExposeSecret, SecretString};
use serde::Serialize;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

/// Azure supports no other algorithm.
const ALGORITHM: &str = "RS256";

#[derive(Debug)]
pub struct Issuer {
    url: String,
    minutes: u16,
    /// Never empty. The first one signs.
    keys: Vec<IssuerKey>,
}

#[derive(Debug)]
struct IssuerKey {
    pair: RsaKeyPair,
    kid: String,
    modulus: String,
    exponent: String,
}

impl Issuer {
    /// Reads the keys from PKCS#8 PEM. `minutes` is a token's life. The error says what to change in the file.
    pub fn new(pem: &SecretString, url: &str, minutes: u16) -> Result<Self, String> {
        let pem = pem.expose_secret();
        let blocks: Result<Vec<_>, _> = PrivatePkcs8KeyDer::pem_slice_iter(pem.as_bytes()).collect();
        let blocks = blocks.map_err(|_| t!(credentials.damaged_file))?;
        // The parser skips other blocks. A skipped key would be missing in the middle of a rotation.
        if blocks.is_empty() || blocks.len() != pem.matches("-----BEGIN").count() {
            return Err(t!(credentials.not_pkcs8).to_owned());
        }
        let mut keys: Vec<IssuerKey> = Vec::new();
        for (number, block) in (1..).zip(&blocks) {
            let pair = RsaKeyPair::from_pkcs8(block.secret_pkcs8_der());
            let key = IssuerKey::new(pair.map_err(|why| t!(credentials.unusable_key, number, why))?);
            if keys.iter().all(|earlier| earlier.kid != key.kid) {
                keys.push(key);
            }
        }
        Ok(Self { url: url.trim_end_matches('/').to_owned(), minutes, keys })
    }

    /// Signs with each key, because reading a key doesn't find all damage.
    pub fn check_keys(&self) -> Result<(), String> {
        let damaged = self.keys.iter().position(|key| key.sign(&json!({})).is_err());
        damaged.map_or(Ok(()), |position| Err(t!(credentials.damaged_key, number = position + 1)))
    }

    /// Returns the `iss` of an organization's tokens.
    pub fn url_for(&self, organization: OrganizationId) -> String {
        format!("{}/issuers/{organization}", self.url)
    }

    /// Returns the ID of the key that signs.
    pub fn kid(&self) -> &str {
        self.keys.first().map_or("", |key| &key.kid)
    }

    pub fn discovery_document(&self, organization: OrganizationId) -> Value {
        let issuer = self.url_for(organization);
        json!({
            "issuer": issuer,
            "jwks_uri": format!("{issuer}/jwks.json"),
            "claims_supported": TokenClaims::NAMES,
            "response_types_supported": ["id_token"],
            "subject_types_supported": ["public"],
            "id_token_signing_alg_values_supported": [ALGORITHM],
        })
    }

    pub fn key_set(&self) -> Value {
        let public = |key: &IssuerKey| json!({ "kty": "RSA", "use": "sig", "alg": ALGORITHM, "kid": key.kid, "n": key.modulus, "e": key.exponent });
        json!({ "keys": Vec::from_iter(self.keys.iter().map(public)) })
    }

    pub(crate) fn view(&self, organization: OrganizationId) -> IssuerView {
        IssuerView { issuer: self.url_for(organization), minutes: self.minutes }
    }

    pub(crate) fn token_life(&self) -> TimeDelta {
        TimeDelta::minutes(self.minutes.into())
    }

    /// Returns `None` if the key has been removed from the file.
    pub(crate) fn sign(&self, kid: &str, claims: &TokenClaims) -> Result<Option<String>, Error> {
        self.keys.iter().find(|key| key.kid == kid).map(|key| key.sign(claims)).transpose()
    }
}

impl IssuerKey {
    fn new(pair: RsaKeyPair) -> Self {
        let RsaPublicKeyComponents::<Vec<u8>> { n, e } = pair.public().into();
        let (modulus, exponent) = (URL_SAFE_NO_PAD.encode(n), URL_SAFE_NO_PAD.encode(e));
        // RFC 7638 hashes exactly this text, so all processes agree on a key's ID.
        let thumbprint = Sha256::digest(format!(r#"{{"e":"{exponent}","kty":"RSA","n":"{modulus}"}}"#));
        Self { pair, kid: URL_SAFE_NO_PAD.encode(thumbprint), modulus, exponent }
    }

    fn sign(&self, claims: &impl Serialize) -> Result<String, Error> {
        let header = json!({ "alg": ALGORITHM, "typ": "JWT", "kid": self.kid }).to_string();
        let claims = serde_json::to_string(claims).or_internal()?;
        let signed = format!("{}.{}", URL_SAFE_NO_PAD.encode(header), URL_SAFE_NO_PAD.encode(claims));
        let mut signature = vec![0; self.pair.public().modulus_len()];
        let result = self.pair.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), signed.as_bytes(), &mut signature);
        result.map_err(|_| Error::internal("failed to sign a token"))?;
        Ok(format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature)))
    }
}
