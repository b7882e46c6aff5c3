//! Tracks how a session's user proved their identity: the second login step, and step-up confirmations.

use chrono::TimeDelta;
use governance::ids::{LoginId, OrganizationId};
use governance::{Confirmation, Factor, Timestamp};
use secrecy::SecretString;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use service::accounts::factors::{self, Answer, OwnFactors, Proof};
use service::accounts::{SignedIn, login};
use service::{Caller, Error, OrInternal};

use super::{Visit, Who};

/// The session key for the time and method of the user's last authentication.
const PROOF: &str = "proof";
/// The session key that is set once the user has used a second factor or recovery code in this session.
const SECOND_FACTOR: &str = "second-factor";
/// The session key for the time of the first login step, a password or provider login. The second step reads it.
const FIRST_STEP: &str = "first-step";
/// The session key for the challenge that a passkey must sign.
const CHALLENGE: &str = "challenge";
/// The session key for the secret of the authenticator app that is being added.
const APP: &str = "app";

/// The lifetime of a pending second step, passkey challenge or authenticator app secret.
const LASTS: TimeDelta = TimeDelta::minutes(10);

/// A session value (`what`) with the time it was stored (`at`), so that it can expire.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Since<T> {
    at: Timestamp,
    what: T,
}

/// The kinds of second factor that a user can confirm an action with.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Ways {
    pub code: bool,
    pub passkey: bool,
}

impl From<&OwnFactors> for Ways {
    fn from(own: &OwnFactors) -> Self {
        Self { code: own.has(Factor::Code), passkey: own.has(Factor::Passkey) }
    }
}

/// The second factor that a form submits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Given<'a> {
    /// The code that the user typed.
    pub code: &'a str,
    /// The signed passkey assertion, from `public/passkey-step.js`.
    pub passkey: &'a str,
}

impl Given<'_> {
    fn is_empty(self) -> bool {
        self.code.trim().is_empty() && self.passkey.is_empty()
    }
}

impl Visit {
    /// The session key for a login that is waiting for its second factor.
    pub const SECOND_STEP: &str = "second-step";

    /// Stores a login that passed the first step, until the user also provides their second factor.
    pub(super) async fn await_second_step(&self, signed_in: SignedIn) -> Result<(), Error> {
        self.keep(Self::SECOND_STEP, (signed_in.login, signed_in.organization)).await
    }

    pub(super) async fn note_first_step(&self, at: Timestamp) -> Result<(), Error> {
        self.session().insert(FIRST_STEP, at).await.or_internal()
    }

    /// Extracts the login from the session value at [`Visit::SECOND_STEP_KEY`].
    pub fn awaits(waiting: &Value) -> Option<LoginId> {
        let waiting = Since::<(LoginId, OrganizationId)>::deserialize(waiting).ok()?;
        Some(waiting.what.0)
    }

    /// Returns the login that is waiting for its second factor, if any.
    pub async fn second_step(&self) -> Result<Option<SignedIn>, Error> {
        let waiting = self.kept(Self::SECOND_STEP).await?;
        Ok(waiting.map(|(login, organization)| SignedIn { login, organization }))
    }

    /// Verifies the second factor and completes the pending login. Fails with [`Error::Unauthenticated`] if no login is
    /// pending or it has expired.
    pub async fn finish_second_step(&self, given: Given<'_>) -> Result<(), Error> {
        let signed_in = self.second_step().await?.ok_or(Error::Unauthenticated)?;
        let challenge = self.take_challenge().await?;
        let confirmation = factors::prove(self.system(), signed_in.login, answer(given, &challenge)).await?;
        // Carry the provider account over to the new session, so that the user can log out there too.
        let provider: Option<Value> = self.session().get(Self::PROVIDER).await.or_internal()?;
        let proof = if confirmation.is_none() && !given.passkey.is_empty() {
            // A security key without a PIN doesn't identify its user, so the proof dates from the first step.
            self.session().get(FIRST_STEP).await.or_internal()?.map(|at| Proof { at, by: None })
        } else {
            Some(self.proof_by(confirmation))
        };
        self.enter(signed_in, proof).await?;
        self.note_second_factor().await?;
        match provider {
            Some(provider) => self.session().insert(Self::PROVIDER, provider).await.or_internal(),
            None => Ok(()),
        }
    }

    /// Logs in a user who was authenticated by an identity provider. That counts as both steps, unless the organization
    /// requires a second factor.
    ///
    /// The proof dates from `authenticated_at` rather than now, because the provider can answer without prompting the
    /// user.
    pub async fn sign_in_with_provider(
        &self,
        signed_in: SignedIn,
        authenticated_at: Option<Timestamp>,
    ) -> Result<(), Error> {
        self.enter(signed_in, None).await?;
        let Some(at) = authenticated_at else { return Ok(()) };
        // A user who has a second factor must use it to change their factors, so this login isn't proof.
        if factors::any(self.system(), signed_in.login).await? {
            self.note_first_step(at).await
        } else {
            self.note_proof(Proof { at, by: None }).await
        }
    }

    /// Requires that a second factor was used in this session. It wasn't if the user came from a provider, or had no
    /// factor when they logged in.
    ///
    /// In that case, moves the session back to the second login step and fails with [`Error::Unauthenticated`].
    pub(super) async fn check_second_factor(&self, signed_in: SignedIn) -> Result<(), Error> {
        if self.session().get::<bool>(SECOND_FACTOR).await.or_internal()? == Some(true) {
            return Ok(());
        }
        self.session().remove_value(Who::KEY).await.or_internal()?;
        self.await_second_step(signed_in).await?;
        Err(Error::Unauthenticated)
    }

    /// Returns the proof for an authentication that just happened, with its second factor if there was one.
    pub(super) fn proof_by(&self, confirmation: Option<Confirmation>) -> Proof {
        confirmation.map_or_else(|| Proof { at: self.system().now(), by: None }, Proof::from)
    }

    /// Logs in with only a passkey.
    pub async fn log_in_with_passkey(&self, signed: &str) -> Result<(), Error> {
        let challenge = self.take_challenge().await?;
        let (signed_in, confirmation) = factors::log_in(self.system(), (&challenge, signed), self.address()).await?;
        self.enter(signed_in, Some(confirmation.into())).await
    }

    /// Stores the time and method of the user's latest authentication.
    pub async fn note_proof(&self, proof: Proof) -> Result<(), Error> {
        if proof.by.is_some() {
            self.note_second_factor().await?;
        }
        self.session().insert(PROOF, proof).await.or_internal()
    }

    /// Records that the user used a second factor in this session. A security key without a PIN counts.
    pub async fn note_second_factor(&self) -> Result<(), Error> {
        self.session().insert(SECOND_FACTOR, true).await.or_internal()
    }

    /// Returns the time and method of the user's latest authentication.
    pub async fn proof(&self) -> Result<Option<Proof>, Error> {
        self.session().get(PROOF).await.or_internal()
    }

    /// Returns whether the user used a second factor recently enough to approve without another one.
    pub async fn is_confirmed(&self) -> Result<bool, Error> {
        let now = self.system().now();
        Ok(self.confirmation().await?.is_some_and(|confirmation| confirmation.counts(now)))
    }

    pub(super) async fn confirmation(&self) -> Result<Option<Confirmation>, Error> {
        Ok(self.proof().await?.and_then(Proof::confirmation))
    }

    /// Returns the caller, after verifying the second factor that the form submitted, if any. The confirmation stays
    /// valid for the next few minutes.
    pub async fn confirmed(&self, given: Given<'_>) -> Result<Caller, Error> {
        let (caller, now) = (self.caller().await?, self.system().now());
        // Skip verification after a recent confirmation, because a resubmitted form carries a used code.
        if given.is_empty() || caller.confirmed.is_some_and(|confirmation| confirmation.counts(now)) {
            return Ok(caller);
        }
        let confirmation = self.confirm(given).await?;
        Ok(Caller { confirmed: Some(confirmation), ..caller })
    }

    /// Verifies a second factor, and records the confirmation in the session.
    pub async fn confirm(&self, given: Given<'_>) -> Result<Confirmation, Error> {
        let login = self.login().await?;
        let challenge = self.take_challenge().await?;
        let confirmation = factors::confirm(self.system(), login, answer(given, &challenge)).await?;
        self.note_proof(confirmation.into()).await?;
        Ok(confirmation)
    }

    /// Verifies the user's identity before they change their second factors. Unlike [`Visit::confirm`], accepts a
    /// recovery code.
    pub async fn prove(&self, given: Given<'_>) -> Result<(), Error> {
        if !given.passkey.is_empty() {
            return self.confirm(given).await.map(drop);
        }
        let login = self.login().await?;
        let challenge = self.take_challenge().await?;
        let confirmation = factors::prove(self.system(), login, answer(given, &challenge)).await?;
        self.note_second_factor().await?;
        self.note_proof(self.proof_by(confirmation)).await
    }

    /// Verifies the password of a user who has no second factor yet, and records it as proof.
    pub async fn confirm_password(&self, password: &SecretString) -> Result<(), Error> {
        login::confirm_password(self.system(), self.login().await?, password).await?;
        self.note_proof(self.proof_by(None)).await
    }

    /// Stores the challenge that a passkey must sign.
    pub async fn keep_challenge(&self, challenge: &str) -> Result<(), Error> {
        self.keep(CHALLENGE, challenge).await
    }

    /// Removes and returns the challenge. Returns an empty string if there is none, which no signature matches.
    pub async fn take_challenge(&self) -> Result<String, Error> {
        let challenge = self.kept(CHALLENGE).await?;
        if challenge.is_some() {
            self.session().remove_value(CHALLENGE).await.or_internal()?;
        }
        Ok(challenge.unwrap_or_default())
    }

    /// Returns the secret of the authenticator app that is being added. It's reused between page loads, so that an app
    /// that already scanned it shows valid codes.
    pub async fn new_app(&self) -> Result<Option<String>, Error> {
        self.kept(APP).await
    }

    pub async fn keep_new_app(&self, secret: &str) -> Result<(), Error> {
        self.keep(APP, secret).await
    }

    pub async fn forget_new_app(&self) -> Result<(), Error> {
        self.session().remove_value(APP).await.map(drop).or_internal()
    }

    async fn keep<T: Serialize>(&self, key: &str, what: T) -> Result<(), Error> {
        let since = Since { at: self.system().now(), what };
        self.session().insert(key, since).await.or_internal()
    }

    async fn kept<T: DeserializeOwned>(&self, key: &str) -> Result<Option<T>, Error> {
        let kept: Option<Since<T>> = self.session().get(key).await.or_internal()?;
        let now = self.system().now();
        Ok(kept.filter(|kept| now - kept.at <= LASTS).map(|kept| kept.what))
    }
}

fn answer<'a>(given: Given<'a>, challenge: &'a str) -> Answer<'a> {
    if given.passkey.is_empty() {
        Answer::Code(given.code)
    } else {
        Answer::Passkey { challenge, signed: given.passkey }
    }
}
