//! Tracks the second login step, step-up, and a session's proof: when and how its user last authenticated.

use chrono::TimeDelta;
use governance::ids::{LoginId, OrganizationId};
use governance::{Confirmation, Factor, Timestamp};
use secrecy::SecretString;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use service::accounts::factors::{self, FactorResponse, OwnFactors, Proof};
use service::accounts::{SignedIn, login};
use service::{Caller, Error, OrInternal};

use super::trail::{self, note_failed_proof};
use super::{SessionUser, Visit};

const PROOF_KEY: &str = "proof";
/// The session key that is set once the user has used a second factor or recovery code in this session.
pub(super) const SECOND_FACTOR_USED_KEY: &str = "second-factor";
/// The session key for the time of the first login step, a password or provider login. The second step reads it.
const FIRST_STEP_KEY: &str = "first-step";
/// The session key for the challenge that a passkey must sign.
const CHALLENGE_KEY: &str = "challenge";
/// The session key for the secret of the authenticator app that is being added.
pub(super) const PENDING_APP_SECRET_KEY: &str = "app";

/// The lifetime of a pending second step or passkey challenge.
const PENDING_VALUE_TTL: TimeDelta = TimeDelta::minutes(10);

/// Leaves time to install the app, and to confirm one's identity again.
const PENDING_APP_SECRET_TTL: TimeDelta = TimeDelta::hours(1);

/// A session value (`what`) with the time it was stored (`at`), so that it can expire.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Timestamped<T> {
    at: Timestamp,
    what: T,
}

/// The kinds of second factor that a user can confirm an action with. `code` means an authenticator app.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AvailableFactors {
    pub code: bool,
    pub passkey: bool,
}

impl From<&OwnFactors> for AvailableFactors {
    fn from(own: &OwnFactors) -> Self {
        Self { code: own.has(Factor::Code), passkey: own.has(Factor::Passkey) }
    }
}

/// The second factor that a form submits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SecondFactorInput<'a> {
    /// The code that the user typed.
    pub code: &'a str,
    /// The signed passkey assertion, from `public/passkey-step.js`.
    pub passkey: &'a str,
}

impl SecondFactorInput<'_> {
    fn is_empty(self) -> bool {
        self.code.trim().is_empty() && self.passkey.is_empty()
    }
}

impl Visit {
    /// The session key for a login that is waiting for its second factor.
    pub const SECOND_STEP_KEY: &str = "second-step";

    /// Stores a login that passed the first step, until the user also provides their second factor.
    pub(super) async fn begin_second_step(&self, signed_in: SignedIn) -> Result<(), Error> {
        self.store_with_ttl(Self::SECOND_STEP_KEY, (signed_in.login, signed_in.organization)).await
    }

    pub(super) async fn record_first_step(&self, at: Timestamp) -> Result<(), Error> {
        self.session().insert(FIRST_STEP_KEY, at).await.or_internal()
    }

    /// Extracts the login from the session value at [`Visit::SECOND_STEP_KEY`].
    pub fn parse_pending_login(pending: &Value) -> Option<LoginId> {
        let pending = Timestamped::<(LoginId, OrganizationId)>::deserialize(pending).ok()?;
        Some(pending.what.0)
    }

    /// Returns the login that is waiting for its second factor, if any.
    pub async fn pending_login(&self) -> Result<Option<SignedIn>, Error> {
        let waiting = self.load_unexpired(Self::SECOND_STEP_KEY, PENDING_VALUE_TTL).await?;
        Ok(waiting.map(|(login, organization)| SignedIn { login, organization }))
    }

    /// Verifies the second factor and completes the pending login. Fails with [`Error::Unauthenticated`] if no login is
    /// pending or it has expired.
    pub async fn finish_second_step(&self, input: SecondFactorInput<'_>) -> Result<(), Error> {
        let signed_in = self.pending_login().await?.ok_or(Error::Unauthenticated)?;
        trail::note(|trail| trail.login = Some(signed_in.login));
        let challenge = self.take_challenge().await?;
        let confirmation =
            factors::verify_second_step(self.system(), signed_in.login, to_factor_answer(input, &challenge)).await?;
        // Carry the provider account over to the new session, so that the user can log out there too.
        let provider: Option<Value> = self.session().get(Self::PROVIDER_KEY).await.or_internal()?;
        let proof = if confirmation.is_none() && !input.passkey.is_empty() {
            // A security key without a PIN doesn't identify its user, so the proof keeps the time of the first step.
            self.session().get(FIRST_STEP_KEY).await.or_internal()?.map(|at| Proof { at, by: None })
        } else {
            Some(self.fresh_proof(confirmation))
        };
        self.complete_login(signed_in, proof).await?;
        self.record_second_factor_use().await?;
        match provider {
            Some(provider) => self.session().insert(Self::PROVIDER_KEY, provider).await.or_internal(),
            None => Ok(()),
        }
    }

    /// Logs in a user who was authenticated by an identity provider. That counts as both steps, unless the organization
    /// requires a second factor.
    ///
    /// The proof's time is `authenticated_at`, not now, because the provider can answer without prompting the user.
    pub async fn sign_in_with_provider(
        &self,
        signed_in: SignedIn,
        authenticated_at: Option<Timestamp>,
    ) -> Result<(), Error> {
        self.complete_login(signed_in, None).await?;
        let Some(at) = authenticated_at else { return Ok(()) };
        // A user with a second factor must use it to change their factors, so this login only counts as the first step.
        if factors::any(self.system(), signed_in.login).await? {
            self.record_first_step(at).await
        } else {
            self.record_proof(Proof { at, by: None }).await
        }
    }

    /// Requires that a second factor was used in this session. None was if the user logged in through a provider, or
    /// had no factor yet. Then moves the session back to the second login step and fails with
    /// [`Error::Unauthenticated`].
    pub(super) async fn check_second_factor(&self, signed_in: SignedIn) -> Result<(), Error> {
        if self.session().get::<bool>(SECOND_FACTOR_USED_KEY).await.or_internal()? == Some(true) {
            return Ok(());
        }
        self.session().remove_value(SessionUser::KEY).await.or_internal()?;
        self.begin_second_step(signed_in).await?;
        Err(Error::Unauthenticated)
    }

    /// Returns the proof for an authentication that just happened, with its second factor if there was one.
    pub(super) fn fresh_proof(&self, confirmation: Option<Confirmation>) -> Proof {
        confirmation.map_or_else(|| Proof { at: self.system().now(), by: None }, Proof::from)
    }

    /// Logs in with only a passkey.
    pub async fn log_in_with_passkey(&self, signed: &str) -> Result<(), Error> {
        let challenge = self.take_challenge().await?;
        let (signed_in, confirmation) = factors::log_in(self.system(), (&challenge, signed), self.client_ip()).await?;
        self.complete_login(signed_in, Some(confirmation.into())).await
    }

    pub async fn record_proof(&self, proof: Proof) -> Result<(), Error> {
        if proof.by.is_some() {
            self.record_second_factor_use().await?;
        }
        self.session().insert(PROOF_KEY, proof).await.or_internal()
    }

    /// Records that the user used a second factor in this session. A security key without a PIN counts.
    pub async fn record_second_factor_use(&self) -> Result<(), Error> {
        self.session().insert(SECOND_FACTOR_USED_KEY, true).await.or_internal()
    }

    pub async fn proof(&self) -> Result<Option<Proof>, Error> {
        self.session().get(PROOF_KEY).await.or_internal()
    }

    /// Returns whether the user used a second factor recently enough to approve without another one.
    pub async fn is_confirmed(&self) -> Result<bool, Error> {
        let now = self.system().now();
        Ok(self.confirmation().await?.is_some_and(|confirmation| confirmation.is_valid_at(now)))
    }

    pub(super) async fn confirmation(&self) -> Result<Option<Confirmation>, Error> {
        Ok(self.proof().await?.and_then(Proof::confirmation))
    }

    /// Returns the caller, after verifying the second factor that the form submitted, if any. The confirmation stays
    /// valid for the next few minutes.
    pub async fn confirmed_caller(&self, input: SecondFactorInput<'_>) -> Result<Caller, Error> {
        let (caller, now) = (self.caller().await?, self.system().now());
        // Skip verification after a recent confirmation, because a resubmitted form carries a used code.
        if input.is_empty() || caller.confirmed.is_some_and(|confirmation| confirmation.is_valid_at(now)) {
            return Ok(caller);
        }
        let confirmation = self.confirm(input).await?;
        Ok(Caller { confirmed: Some(confirmation), ..caller })
    }

    /// Verifies a second factor, and records the confirmation in the session.
    pub async fn confirm(&self, input: SecondFactorInput<'_>) -> Result<Confirmation, Error> {
        let login = self.login().await?;
        let challenge = self.take_challenge().await?;
        let confirmation = factors::confirm(self.system(), login, to_factor_answer(input, &challenge))
            .await
            .inspect_err(note_failed_proof)?;
        self.record_proof(confirmation.into()).await?;
        Ok(confirmation)
    }

    /// Verifies the user's identity before they change their second factors. Unlike [`Visit::confirm`], accepts a
    /// recovery code.
    pub async fn reauthenticate(&self, input: SecondFactorInput<'_>) -> Result<(), Error> {
        if !input.passkey.is_empty() {
            return self.confirm(input).await.map(drop);
        }
        let login = self.login().await?;
        let challenge = self.take_challenge().await?;
        let confirmation = factors::verify_second_step(self.system(), login, to_factor_answer(input, &challenge))
            .await
            .inspect_err(note_failed_proof)?;
        self.record_second_factor_use().await?;
        self.record_proof(self.fresh_proof(confirmation)).await
    }

    /// Verifies the password of a user who has no second factor yet, and records it as proof.
    pub async fn confirm_password(&self, password: &SecretString) -> Result<(), Error> {
        login::confirm_password(self.system(), self.login().await?, password).await.inspect_err(note_failed_proof)?;
        self.record_proof(self.fresh_proof(None)).await
    }

    pub async fn store_challenge(&self, challenge: &str) -> Result<(), Error> {
        self.store_with_ttl(CHALLENGE_KEY, challenge).await
    }

    /// Removes and returns the challenge. Returns an empty string if there is none, which no signature matches.
    pub async fn take_challenge(&self) -> Result<String, Error> {
        let challenge = self.load_unexpired(CHALLENGE_KEY, PENDING_VALUE_TTL).await?;
        if challenge.is_some() {
            self.session().remove_value(CHALLENGE_KEY).await.or_internal()?;
        }
        Ok(challenge.unwrap_or_default())
    }

    /// Returns the secret of the authenticator app that is being added. It's reused between page loads, so that an app
    /// that already scanned it shows valid codes.
    pub async fn pending_app_secret(&self) -> Result<Option<String>, Error> {
        self.load_unexpired(PENDING_APP_SECRET_KEY, PENDING_APP_SECRET_TTL).await
    }

    pub async fn store_pending_app_secret(&self, secret: &str) -> Result<(), Error> {
        self.store_with_ttl(PENDING_APP_SECRET_KEY, secret).await
    }

    pub async fn clear_pending_app_secret(&self) -> Result<(), Error> {
        self.session().remove_value(PENDING_APP_SECRET_KEY).await.map(drop).or_internal()
    }

    async fn store_with_ttl<T: Serialize>(&self, key: &str, what: T) -> Result<(), Error> {
        let entry = Timestamped { at: self.system().now(), what };
        self.session().insert(key, entry).await.or_internal()
    }

    async fn load_unexpired<T: DeserializeOwned>(&self, key: &str, ttl: TimeDelta) -> Result<Option<T>, Error> {
        let kept: Option<Timestamped<T>> = self.session().get(key).await.or_internal()?;
        let now = self.system().now();
        Ok(kept.filter(|kept| now - kept.at <= ttl).map(|kept| kept.what))
    }
}

fn to_factor_answer<'a>(input: SecondFactorInput<'a>, challenge: &'a str) -> FactorResponse<'a> {
    if input.passkey.is_empty() {
        FactorResponse::Code(input.code)
    } else {
        FactorResponse::Passkey { challenge, signed: input.passkey }
    }
}
