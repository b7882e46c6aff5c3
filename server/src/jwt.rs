//! Parses and validates the ID tokens of users and pipeline jobs (RFC 7519, OpenID Connect Core 3.1.3.7).
//!
//! `openidconnect` only verifies the signatures, and this module keeps the claims as JSON. That crate's parser rejects
//! a token if any standard claim has an unusual format, even an unused claim, and real providers send such claims.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chrono::{DateTime, TimeDelta};
use governance::Timestamp;
use openidconnect::core::{CoreJsonWebKey, CoreJwsSigningAlgorithm};
use openidconnect::{JsonWebKey, JsonWebKeyId, JwsSigningAlgorithm};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// The maximum difference between our clock and an issuer's.
pub const MAX_CLOCK_SKEW: TimeDelta = TimeDelta::minutes(2);

/// A parsed token. Parsing doesn't verify its signature or claims.
#[derive(Debug)]
pub struct Jwt {
    header: JwtHeader,
    pub claims: Map<String, Value>,
    /// The encoded header and claims, which the signature covers.
    signing_input: String,
    signature: Vec<u8>,
}

#[derive(Debug, Deserialize)]
struct JwtHeader {
    alg: CoreJwsSigningAlgorithm,
    kid: Option<JsonWebKeyId>,
    typ: Option<String>,
    crit: Option<Value>,
}

/// The reason why a token is rejected. Each message is a fragment that callers append after a colon.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidToken {
    #[error("{}", t!(problems.id_token_unreadable))]
    Unreadable,
    #[error("{}", t!(problems.id_token_signature))]
    Signature,
    #[error("{}", t!(problems.id_token_issuer, issuer = .0))]
    Issuer(String),
    /// Holds the token's audiences, and the client that the token was issued to.
    #[error("{}", t!(problems.id_token_audience, audiences = .0))]
    Audience(String),
    #[error("{}", t!(problems.id_token_nonce))]
    Nonce,
    #[error("{}", t!(problems.id_token_expired))]
    Expired,
    #[error("{}", t!(problems.id_token_early))]
    NotYetValid,
}

impl Jwt {
    /// Parses a token. Rejects a token whose `typ` header names another type, such as an access token.
    pub fn parse(text: &str) -> Result<Self, InvalidToken> {
        let (message, signature) = text.rsplit_once('.').ok_or(InvalidToken::Unreadable)?;
        let (header, claims) = message.split_once('.').ok_or(InvalidToken::Unreadable)?;
        let header: JwtHeader = decode_json(header)?;
        let kind = header.typ.as_deref().unwrap_or("jwt").to_lowercase();
        if header.crit.is_some() || !["jwt", "jose"].contains(&kind.trim_start_matches("application/")) {
            return Err(InvalidToken::Unreadable);
        }
        Ok(Self {
            header,
            claims: decode_json(claims)?,
            signing_input: message.to_owned(),
            signature: decode_base64(signature)?,
        })
    }

    pub const fn algorithm(&self) -> &CoreJwsSigningAlgorithm {
        &self.header.alg
    }

    /// Whether one of these public keys signed the token. If the token has a key id, only that key is tried.
    pub fn is_signed_by_any(&self, keys: &[CoreJsonWebKey]) -> bool {
        let matches_key_id = |key: &&CoreJsonWebKey| self.header.kid.as_ref().is_none_or(|id| key.key_id() == Some(id));
        !self.header.alg.uses_shared_secret() && keys.iter().filter(matches_key_id).any(|key| self.is_signed_by(key))
    }

    pub fn is_signed_with_secret(&self, secret: &str) -> bool {
        use CoreJwsSigningAlgorithm::{HmacSha256, HmacSha384, HmacSha512};
        // `openidconnect` panics if the signature has the wrong length.
        let has_valid_length =
            matches!((&self.header.alg, self.signature.len()), (HmacSha256, 32) | (HmacSha384, 48) | (HmacSha512, 64));
        has_valid_length && self.is_signed_by(&CoreJsonWebKey::new_symmetric(secret.as_bytes().to_vec()))
    }

    fn is_signed_by(&self, key: &CoreJsonWebKey) -> bool {
        key.verify_signature(&self.header.alg, self.signing_input.as_bytes(), &self.signature).is_ok()
    }

    pub fn string_claim(&self, claim: &str) -> Option<&str> {
        self.claims.get(claim)?.as_str()
    }

    pub fn audiences(&self) -> Vec<&str> {
        match self.claims.get("aud") {
            Some(Value::Array(all)) => all.iter().map(|one| one.as_str().unwrap_or_default()).collect(),
            _ => self.string_claim("aud").into_iter().collect(),
        }
    }

    /// Parses a claim as Unix seconds, which some providers send as a string, or as an RFC 3339 timestamp.
    pub fn time_claim(&self, claim: &str) -> Option<Timestamp> {
        let text = match self.claims.get(claim)? {
            Value::Number(number) => number.to_string(),
            other => other.as_str()?.to_owned(),
        };
        let seconds = text.split('.').next().and_then(|whole| whole.parse().ok());
        let parse_rfc3339 = || DateTime::parse_from_rfc3339(&text).ok().map(|time| time.to_utc());
        seconds.and_then(|seconds| Timestamp::from_timestamp(seconds, 0)).or_else(parse_rfc3339)
    }

    /// Checks that the token is valid now, or expired less than `grace` ago. Returns its expiry time.
    pub fn check_time(&self, now: Timestamp, grace: TimeDelta) -> Result<Timestamp, InvalidToken> {
        let time = |claim| self.time_claim(claim).ok_or(InvalidToken::Unreadable);
        let (expires_at, issued_at) = (time("exp")?, time("iat")?);
        let valid_from = if self.has_claim("nbf") { time("nbf")?.max(issued_at) } else { issued_at };
        if expires_at <= now - grace {
            return Err(InvalidToken::Expired);
        }
        if valid_from > now + MAX_CLOCK_SKEW { Err(InvalidToken::NotYetValid) } else { Ok(expires_at) }
    }

    pub fn has_claim(&self, claim: &str) -> bool {
        self.claims.get(claim).is_some_and(|value| !value.is_null())
    }
}

fn decode_base64(part: &str) -> Result<Vec<u8>, InvalidToken> {
    URL_SAFE_NO_PAD.decode(part).map_err(|_| InvalidToken::Unreadable)
}

fn decode_json<T: DeserializeOwned>(part: &str) -> Result<T, InvalidToken> {
    serde_json::from_slice(&decode_base64(part)?).map_err(|_| InvalidToken::Unreadable)
}

#[cfg(test)]
mod tests {
    use openidconnect::PrivateSigningKey;
    use openidconnect::core::CoreHmacKey;
    use serde_json::json;

    use super::*;

    fn unsigned_token(header: &Value, claims: &Value) -> Result<Jwt, InvalidToken> {
        let [header, claims] = [header, claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string()));
        Jwt::parse(&format!("{header}.{claims}."))
    }

    #[test]
    fn token_without_signature_fails_verification() {
        for algorithm in ["none", "HS256", "RS256"] {
            let token = unsigned_token(&json!({ "alg": algorithm }), &json!({}));
            assert!(!token.is_ok_and(|token| token.is_signed_with_secret("secret")));
        }
    }

    #[test]
    fn hmac_token_verifies_with_secret_but_not_with_published_key() {
        let message = format!("{}.e30", URL_SAFE_NO_PAD.encode(r#"{"alg":"HS256"}"#));
        let signature = CoreHmacKey::new("secret").sign(&CoreJwsSigningAlgorithm::HmacSha256, message.as_bytes());
        let token = Jwt::parse(&format!("{message}.{}", URL_SAFE_NO_PAD.encode(signature.unwrap()))).unwrap();
        assert!(token.is_signed_with_secret("secret") && !token.is_signed_with_secret("other"));
        assert!(!token.is_signed_by_any(&[CoreJsonWebKey::new_symmetric(b"secret".to_vec())]));
    }

    #[test]
    fn other_token_types_are_rejected() {
        for (header, is_accepted) in [
            (json!({ "alg": "RS256", "typ": "application/JWT" }), true),
            (json!({ "alg": "RS256", "typ": "at+jwt" }), false),
            (json!({ "alg": "RS256", "typ": "logout+jwt" }), false),
            (json!({ "alg": "RS256", "crit": ["b64"] }), false),
        ] {
            assert_eq!(unsigned_token(&header, &json!({})).is_ok(), is_accepted, "{header}");
        }
    }

    #[test]
    fn expiry_is_required_and_can_be_a_number_or_string() {
        let now = Timestamp::from_timestamp(1_767_225_600, 0).unwrap();
        let check = |exp: Value| {
            unsigned_token(&json!({ "alg": "RS256" }), &json!({ "iat": 0, "exp": exp }))
                .unwrap()
                .check_time(now, TimeDelta::zero())
        };
        for exp in [json!(1_767_225_660), json!(1_767_225_660.5), json!("1767225660"), json!("2026-01-01T00:01:00Z")] {
            assert_eq!(check(exp), Ok(now + TimeDelta::minutes(1)));
        }
        assert_eq!(check(json!(1_767_225_600)), Err(InvalidToken::Expired));
        assert_eq!(check(Value::Null), Err(InvalidToken::Unreadable));
    }
}
