//! ID tokens that jobs of pipelines present: whether they are genuine. Only issuers that a service account trusts are asked
//! for their keys.

use chrono::TimeDelta;
use governance::Timestamp;
use governance::pipelines::JobClaims;
use openidconnect::core::CoreJwsSigningAlgorithm;
use service::service_accounts::job;
use service::{Error, System};

use crate::issuers::Issuers;
use crate::jwt::{InvalidToken, Jwt};
use crate::rest::problem::{Problem, kinds};

/// How long ago keys were fetched at least before an unknown one makes us fetch them again.
const PAUSE: TimeDelta = TimeDelta::seconds(10);

/// What checks ID tokens; cheap to clone.
#[derive(Clone, Debug)]
pub struct IdTokens(Issuers);

impl IdTokens {
    /// These issuers publish the keys.
    pub fn new(issuers: Issuers) -> Self {
        Self(issuers)
    }

    /// What a genuine ID token says about its job, and until when it lasts.
    ///
    /// # Errors
    /// An ID token that isn't genuine, has expired or is for someone else; an issuer that no service account trusts, or that
    /// can't be reached.
    pub async fn verify(&self, system: &System, text: &str) -> Result<(JobClaims, Timestamp), Problem> {
        let unreadable = || refused(t!(problems.not_an_id_token).to_owned());
        let invalid = |why: InvalidToken| refused(t!(problems.id_token_invalid, why));
        let token = Jwt::parse(text.trim()).map_err(|_| unreadable())?;
        let issuer = token.text("iss").ok_or_else(unreadable)?;
        if !job::trusts(system, issuer).await? {
            return Err(refused(t!(problems.issuer_not_trusted, issuer)));
        }
        let (all, ours) = (token.audiences(), system.base_url());
        let audiences = all.join(", ");
        if !all.iter().any(|audience| audience.trim_end_matches('/') == ours) {
            return Err(refused(t!(problems.other_audience, audiences, audience = ours)));
        }
        // Any other audience could present it here.
        if all.iter().any(|audience| audience.trim_end_matches('/') != ours) {
            return Err(refused(t!(problems.several_audiences, audiences)));
        }
        if *token.algorithm() != CoreJwsSigningAlgorithm::RsaSsaPkcs1V15Sha256 {
            return Err(invalid(InvalidToken::Signature));
        }
        let now = system.now();
        let is_signed = self.0.has_signed(issuer, &token, PAUSE, now).await;
        let is_signed = is_signed
            .map_err(|error| Problem::new(&kinds::ISSUER_AWAY, t!(problems.keys_not_fetched, issuer, error)))?;
        if !is_signed {
            return Err(invalid(InvalidToken::Signature));
        }
        let until = token.check_time(now, TimeDelta::zero()).map_err(invalid)?;
        Ok((serde_json::from_value(token.claims.into()).map_err(|_| unreadable())?, until))
    }
}

fn refused(why: String) -> Problem {
    Error::IdToken(why).into()
}
