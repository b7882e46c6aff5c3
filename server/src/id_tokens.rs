//! ID tokens that jobs of pipelines present: whether they are genuine. Only issuers that a service account trusts are asked
//! for their keys, as webhooks are called.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chrono::TimeDelta;
use governance::Timestamp;
use governance::pipelines::JobClaims;
use openidconnect::core::{CoreIdToken, CoreIdTokenVerifier, CoreJsonWebKeySet};
use openidconnect::{ClaimsVerificationError, ClientId, IssuerUrl, Nonce, SignatureVerificationError};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use service::service_accounts::job;
use service::{Error, System};

use crate::issuers::{Issuers, Unread};
use crate::rest::problem::{Problem, kinds};

/// How long ago keys were fetched at least before an unknown one makes us fetch them again.
const PAUSE: TimeDelta = TimeDelta::seconds(10);

/// What checks ID tokens; cheap to clone.
#[derive(Clone, Debug)]
pub struct IdTokens(Issuers);

/// What an ID token says before anyone knows whether it's genuine: enough to find that out.
#[derive(Deserialize)]
struct Unverified {
    iss: String,
    aud: Audience,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Audience {
    One(String),
    Several(Vec<String>),
}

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
        let text = text.trim();
        let Unverified { iss, aud } = payload(text)?;
        if !job::trusts(system, &iss).await? {
            return Err(refused(t!(problems.issuer_not_trusted, issuer = iss)));
        }
        let all = match aud {
            Audience::One(one) => vec![one],
            Audience::Several(several) => several,
        };
        let ours = system.base_url();
        let Some(audience) = all.iter().find(|audience| audience.trim_end_matches('/') == ours) else {
            let others = all.join(", ");
            return Err(refused(t!(problems.other_audience, audiences = others, audience = ours)));
        };
        let now = system.now();
        let away =
            |error: Unread| Problem::new(&kinds::ISSUER_AWAY, t!(problems.keys_not_fetched, issuer = iss, error));
        let published = self.0.published(&iss, now).await.map_err(away)?;
        let until = match check(text, &published.keys, &iss, audience, now) {
            // The issuer may have a new key.
            Err(ClaimsVerificationError::SignatureVerification(SignatureVerificationError::NoMatchingKey)) => {
                let published = self.0.published_anew(&iss, PAUSE, now).await.map_err(away)?;
                check(text, &published.keys, &iss, audience, now)
            }
            checked => checked,
        };
        let until = until.map_err(|error| refused(t!(problems.id_token_invalid, why = in_words(&error))))?;
        Ok((payload(text)?, until))
    }
}

/// Checks the signature, the issuer, the audience and the time of an ID token, and says until when it lasts.
fn check(
    text: &str,
    keys: &CoreJsonWebKeySet,
    issuer: &str,
    audience: &str,
    now: Timestamp,
) -> Result<Timestamp, ClaimsVerificationError> {
    let unreadable = |why: String| ClaimsVerificationError::Other(why);
    let token: CoreIdToken = text.parse().map_err(|error: serde_json::Error| unreadable(error.to_string()))?;
    let issuer = IssuerUrl::new(issuer.to_owned()).map_err(|error| unreadable(error.to_string()))?;
    let verifier = CoreIdTokenVerifier::new_public_client(ClientId::new(audience.to_owned()), issuer, keys.clone())
        .set_time_fn(move || now);
    // A nonce is for people who log in.
    let claims = token.claims(&verifier, |_: Option<&Nonce>| Ok(()))?;
    Ok(claims.expiration())
}

/// What stands in an ID token, genuine or not.
fn payload<T: DeserializeOwned>(text: &str) -> Result<T, Problem> {
    let unreadable = || refused(t!(problems.not_an_id_token).to_owned());
    let payload = text.split('.').nth(1).ok_or_else(unreadable)?;
    let payload = URL_SAFE_NO_PAD.decode(payload).map_err(|_| unreadable())?;
    serde_json::from_slice(&payload).map_err(|_| unreadable())
}

fn refused(why: String) -> Problem {
    Error::IdToken(why).into()
}

/// What is wrong, to follow a colon.
fn in_words(error: &ClaimsVerificationError) -> String {
    match error {
        ClaimsVerificationError::Expired(_) => t!(problems.id_token_expired).to_owned(),
        ClaimsVerificationError::SignatureVerification(_) => t!(problems.id_token_signature).to_owned(),
        other => other.to_string(),
    }
}
