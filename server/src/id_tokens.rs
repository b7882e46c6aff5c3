//! Verifies the OIDC ID tokens of pipeline jobs. Keys are only fetched from issuers that a service account trusts.

use chrono::TimeDelta;
use governance::Timestamp;
use governance::delivery::pipelines::{JobClaims, RunClaims};
use openidconnect::core::CoreJwsSigningAlgorithm;
use serde::Deserialize;
use service::service_accounts::job;
use service::{Error, System};

use crate::issuers::IssuerCache;
use crate::jwt::{InvalidToken, Jwt};
use crate::rest::problem::{Problem, kinds};

/// The minimum time between two fetches of an issuer's keys when a token has an unknown key.
const MIN_KEY_REFETCH_INTERVAL: TimeDelta = TimeDelta::seconds(10);

/// A verifier for the ID tokens of pipeline jobs. Cheap to clone.
#[derive(Clone, Debug)]
pub struct JobTokenVerifier(IssuerCache);

impl JobTokenVerifier {
    pub fn new(issuers: IssuerCache) -> Self {
        Self(issuers)
    }

    /// Verifies an ID token's issuer, audience, signature and expiry. Returns the job's claims and the expiry time.
    pub async fn verify(&self, system: &System, text: &str) -> Result<(JobClaims, RunClaims, Timestamp), Problem> {
        let unreadable = || rejection(t!(problems.not_an_id_token).to_owned());
        let invalid = |why: InvalidToken| rejection(t!(problems.id_token_invalid, why));
        let token = Jwt::parse(text.trim()).map_err(|_| unreadable())?;
        let issuer = token.string_claim("iss").ok_or_else(unreadable)?;
        if !job::is_trusted_issuer(system, issuer).await? {
            return Err(rejection(t!(problems.issuer_not_trusted, issuer)));
        }
        let (token_audiences, own_audience) = (token.audiences(), system.base_url());
        let audiences = token_audiences.join(", ");
        if !token_audiences.iter().any(|audience| audience.trim_end_matches('/') == own_audience) {
            return Err(rejection(t!(problems.other_audience, audiences, audience = own_audience)));
        }
        // Reject additional audiences, because any of them could replay the token here.
        if token_audiences.iter().any(|audience| audience.trim_end_matches('/') != own_audience) {
            return Err(rejection(t!(problems.several_audiences, audiences)));
        }
        if *token.algorithm() != CoreJwsSigningAlgorithm::RsaSsaPkcs1V15Sha256 {
            return Err(invalid(InvalidToken::Signature));
        }
        let now = system.now();
        let is_signed = self.0.has_signed(issuer, &token, MIN_KEY_REFETCH_INTERVAL, now).await;
        let is_signed = is_signed
            .map_err(|error| Problem::new(&kinds::ISSUER_AWAY, t!(problems.keys_not_fetched, issuer, error)))?;
        if !is_signed {
            return Err(invalid(InvalidToken::Signature));
        }
        let expires_at = token.check_time(now, TimeDelta::zero()).map_err(invalid)?;
        let claims = serde_json::Value::from(token.claims);
        let job = JobClaims::deserialize(&claims).map_err(|_| unreadable())?;
        Ok((job, RunClaims::deserialize(&claims).map_err(|_| unreadable())?, expires_at))
    }
}

fn rejection(reason: String) -> Problem {
    Error::IdToken(reason).into()
}
