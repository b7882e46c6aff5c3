//! How the person of a session proved who they are: the second step of a log-in, and confirming what they do.

use chrono::TimeDelta;
use governance::ids::{LoginId, OrganizationId};
use governance::{Confirmation, Factor, Timestamp};
use secrecy::SecretString;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use service::accounts::factors::{self, Answer, OwnFactors, Proof};
use service::accounts::{SignedIn, login};
use service::{Caller, Error};

use super::{Visit, Who};

/// Where the session keeps when and how its person proved last who they are.
const PROOF: &str = "proof";
/// Where it keeps that they used a second factor or a recovery code since they logged in.
const SECOND_FACTOR: &str = "second-factor";
/// Where it keeps when they typed their password, here or at their provider, until the second step.
const FIRST_STEP: &str = "first-step";
/// Where it keeps what a passkey is to sign.
const CHALLENGE: &str = "challenge";
/// Where it keeps the secret of an authenticator app that is being added.
const APP: &str = "app";

/// How long someone can take for the second step, and a browser for a passkey.
const LASTS: TimeDelta = TimeDelta::minutes(10);

/// Something that counts for a while.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Since<T> {
    at: Timestamp,
    what: T,
}

/// With which second factors someone can confirm what they do.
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

/// What a form sends of a second factor.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Given<'a> {
    /// A code that someone typed.
    pub code: &'a str,
    /// What a passkey signed, from `public/passkey-step.js`.
    pub passkey: &'a str,
}

impl Given<'_> {
    fn is_empty(self) -> bool {
        self.code.trim().is_empty() && self.passkey.is_empty()
    }
}

impl Visit {
    /// Where a session keeps that someone has to prove with a second factor, too, who they are.
    pub const SECOND_STEP: &str = "second-step";

    /// Whoever just proved who they are with a password, and has a second factor: they are let in once they prove it with
    /// that, too.
    pub(super) async fn await_second_step(&self, signed_in: SignedIn) -> Result<(), Error> {
        self.keep(Self::SECOND_STEP, (signed_in.login, signed_in.organization)).await
    }

    pub(super) async fn note_first_step(&self, at: Timestamp) -> Result<(), Error> {
        self.session().insert(FIRST_STEP, at).await.map_err(Error::internal)
    }

    /// Whose log-in waits, by what stands at [`Visit::SECOND_STEP`] in a session.
    pub fn awaits(waiting: &Value) -> Option<LoginId> {
        let waiting = Since::<(LoginId, OrganizationId)>::deserialize(waiting).ok()?;
        Some(waiting.what.0)
    }

    /// Who has to prove with a second factor who they are.
    pub async fn second_step(&self) -> Result<Option<SignedIn>, Error> {
        let waiting = self.kept(Self::SECOND_STEP).await?;
        Ok(waiting.map(|(login, organization)| SignedIn { login, organization }))
    }

    /// Logs in whoever proved just now who they are with a second factor as well.
    ///
    /// # Errors
    /// [`Error::Unauthenticated`] where no one has to, or not any more; [`Error::Invalid`] with the field `code` or
    /// `passkey`; [`Error::TooMany`] attempts.
    pub async fn finish_second_step(&self, given: Given<'_>) -> Result<(), Error> {
        let signed_in = self.second_step().await?.ok_or(Error::Unauthenticated)?;
        let challenge = self.take_challenge().await?;
        let confirmation = factors::prove(self.system(), signed_in.login, answer(given, &challenge)).await?;
        // Who came from a provider can end their session there, too.
        let provider: Option<Value> = self.session().get(Self::PROVIDER).await.map_err(Error::internal)?;
        let proof = if confirmation.is_none() && !given.passkey.is_empty() {
            // Anyone can touch a key. Only the first step says who is there.
            self.session().get(FIRST_STEP).await.map_err(Error::internal)?.map(|at| Proof { at, by: None })
        } else {
            Some(self.proof_by(confirmation))
        };
        self.enter(signed_in, proof).await?;
        self.note_second_factor().await?;
        match provider {
            Some(provider) => self.session().insert(Self::PROVIDER, provider).await.map_err(Error::internal),
            None => Ok(()),
        }
    }

    /// Lets in someone whom a provider vouches for. That counts as both steps, but for organizations that require a second factor:
    /// there it's asked for, too. The login is proof from `authenticated_at` on, since the provider can answer without asking.
    pub async fn sign_in_with_provider(
        &self,
        signed_in: SignedIn,
        authenticated_at: Option<Timestamp>,
    ) -> Result<(), Error> {
        self.enter(signed_in, None).await?;
        let Some(at) = authenticated_at else { return Ok(()) };
        // Someone with a second factor changes it with that.
        if factors::any(self.system(), signed_in.login).await? {
            self.note_first_step(at).await
        } else {
            self.note_proof(Proof { at, by: None }).await
        }
    }

    /// Asks for the second factor of someone who used none in this session: a provider vouched for them, or they had none yet
    /// when they logged in. The login page does that.
    ///
    /// # Errors
    /// [`Error::Unauthenticated`] until they prove it.
    pub(super) async fn check_second_factor(&self, signed_in: SignedIn) -> Result<(), Error> {
        if self.session().get::<bool>(SECOND_FACTOR).await.map_err(Error::internal)? == Some(true) {
            return Ok(());
        }
        self.session().remove_value(Who::KEY).await.map_err(Error::internal)?;
        self.await_second_step(signed_in).await?;
        Err(Error::Unauthenticated)
    }

    /// That someone just proved who they are: with a second factor, if it was one.
    pub(super) fn proof_by(&self, confirmation: Option<Confirmation>) -> Proof {
        confirmation.map_or_else(|| Proof { at: self.system().now(), by: None }, Proof::from)
    }

    /// Logs in with a passkey alone.
    ///
    /// # Errors
    /// As [`factors::log_in`].
    pub async fn log_in_with_passkey(&self, signed: &str) -> Result<(), Error> {
        let challenge = self.take_challenge().await?;
        let (signed_in, confirmation) = factors::log_in(self.system(), (&challenge, signed), self.address()).await?;
        self.enter(signed_in, Some(confirmation.into())).await
    }

    /// Notes how the person of the session proved just now who they are.
    pub async fn note_proof(&self, proof: Proof) -> Result<(), Error> {
        if proof.by.is_some() {
            self.note_second_factor().await?;
        }
        self.session().insert(PROOF, proof).await.map_err(Error::internal)
    }

    /// Notes that the session's person used a second factor, which can be a key without a PIN.
    pub async fn note_second_factor(&self) -> Result<(), Error> {
        self.session().insert(SECOND_FACTOR, true).await.map_err(Error::internal)
    }

    /// When and how the person of the session proved last who they are.
    pub async fn proof(&self) -> Result<Option<Proof>, Error> {
        self.session().get(PROOF).await.map_err(Error::internal)
    }

    /// Whether they used a second factor lately, so that they need none to approve.
    pub async fn is_confirmed(&self) -> Result<bool, Error> {
        let now = self.system().now();
        Ok(self.confirmation().await?.is_some_and(|confirmation| confirmation.counts(now)))
    }

    pub(super) async fn confirmation(&self) -> Result<Option<Confirmation>, Error> {
        Ok(self.proof().await?.and_then(Proof::confirmation))
    }

    /// Confirms with a second factor what the reader is about to do, if a form sends one. What confirmed it counts for the
    /// next minutes as well.
    ///
    /// # Errors
    /// [`Error::Unauthenticated`]; [`Error::Invalid`] with the field `code` or `passkey`; [`Error::TooMany`] attempts.
    pub async fn confirmed(&self, given: Given<'_>) -> Result<Caller, Error> {
        let (caller, now) = (self.caller().await?, self.system().now());
        // A form that is sent twice brings a code that was used by now.
        if given.is_empty() || caller.confirmed.is_some_and(|confirmation| confirmation.counts(now)) {
            return Ok(caller);
        }
        let confirmation = self.confirm(given).await?;
        Ok(Caller { confirmed: Some(confirmation), ..caller })
    }

    /// Confirms with a second factor that the session's person is there.
    ///
    /// # Errors
    /// As [`Visit::confirmed`].
    pub async fn confirm(&self, given: Given<'_>) -> Result<Confirmation, Error> {
        let login = self.login().await?;
        let challenge = self.take_challenge().await?;
        let confirmation = factors::confirm(self.system(), login, answer(given, &challenge)).await?;
        self.note_proof(confirmation.into()).await?;
        Ok(confirmation)
    }

    /// Confirms who the session's person is, to change second factors. A recovery code is enough for that.
    ///
    /// # Errors
    /// As [`Visit::confirmed`].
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

    /// Confirms it with the password, for someone who has no second factor yet.
    ///
    /// # Errors
    /// [`Error::Unauthenticated`]; [`Error::Invalid`] with the field `password`; [`Error::TooMany`] attempts.
    pub async fn confirm_password(&self, password: &SecretString) -> Result<(), Error> {
        login::confirm_password(self.system(), self.login().await?, password).await?;
        self.note_proof(self.proof_by(None)).await
    }

    /// Keeps what a passkey is to sign.
    pub async fn keep_challenge(&self, challenge: &str) -> Result<(), Error> {
        self.keep(CHALLENGE, challenge).await
    }

    /// The challenge, once; empty where there is none, which nothing signs.
    pub async fn take_challenge(&self) -> Result<String, Error> {
        let challenge = self.kept(CHALLENGE).await?;
        if challenge.is_some() {
            self.session().remove_value(CHALLENGE).await.map_err(Error::internal)?;
        }
        Ok(challenge.unwrap_or_default())
    }

    /// The secret of the authenticator app that is being added: the same until it is there, so that an app that read it
    /// shows the right codes.
    pub async fn new_app(&self) -> Result<Option<String>, Error> {
        self.kept(APP).await
    }

    /// Keeps that secret.
    pub async fn keep_new_app(&self, secret: &str) -> Result<(), Error> {
        self.keep(APP, secret).await
    }

    /// Forgets it: the app was added.
    pub async fn forget_new_app(&self) -> Result<(), Error> {
        self.session().remove_value(APP).await.map(drop).map_err(Error::internal)
    }

    async fn keep<T: Serialize>(&self, key: &str, what: T) -> Result<(), Error> {
        let since = Since { at: self.system().now(), what };
        self.session().insert(key, since).await.map_err(Error::internal)
    }

    async fn kept<T: DeserializeOwned>(&self, key: &str) -> Result<Option<T>, Error> {
        let kept: Option<Since<T>> = self.session().get(key).await.map_err(Error::internal)?;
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
