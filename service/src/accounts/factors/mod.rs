//! Second factors: passkeys, authenticator apps, and recovery codes for when both are lost. They belong to a login, as its
//! password does, and so to all organizations that it's a member of.
//!
//! | module | verbs |
//! |---|---|
//! | `add` | add a passkey or an app, with the first one recovery codes |
//! | `change` | rename, remove; new recovery codes |
//! | `confirm` | the second step of a log-in, log in with a passkey, confirm an approval |
//! | `passkey`, `codes` | what browsers and apps send, and whether it's right |
//! | `wrong_codes` | how many can be wrong in a day |
//!
//! Whoever changes them proved just before who they are ([`Proof`]), so that no one can do it at a computer that was left
//! alone. Each change is told to the person by email.

mod add;
mod change;
mod codes;
mod confirm;
mod passkey;
mod public_key;
mod wrong_codes;

pub use add::{Added, App, add_app, add_passkey, creation_options, new_app};
pub(super) use change::remove_of_earlier_holder;
pub use change::{remove, remove_all, rename, renew_recovery_codes};
pub use confirm::{Answer, confirm, log_in, prove, request_options, second_step_options};
pub use passkey::challenge;

use crate::store::account_mails::{self, About};
use crate::store::{Tx, events, factors, logins, members, organizations};
use crate::{Caller, Error, System};
use governance::event::{Actor, Happening};
use governance::ids::LoginId;
use governance::wire::accounts::Membership;
use governance::{Confirmation, Factor, Refusal, Timestamp};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A passkey or an authenticator app, as its owner sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnFactor {
    pub id: Uuid,
    pub factor: Factor,
    pub name: String,
    pub created_at: Timestamp,
    pub used_at: Option<Timestamp>,
    /// False for a passkey that never checked who used it, such as a key without a PIN.
    pub can_confirm: bool,
}

/// How a login can be confirmed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OwnFactors {
    /// The oldest first.
    pub factors: Vec<OwnFactor>,
    /// How many recovery codes are left.
    pub recovery_codes: u64,
}

impl OwnFactors {
    /// Whether there is one of a kind.
    pub fn has(&self, factor: Factor) -> bool {
        self.factors.iter().any(|own| own.factor == factor)
    }

    /// Whether someone proved lately enough who they are to change these.
    pub fn can_change(&self, proof: Option<Proof>, now: Timestamp) -> bool {
        check(proof, !self.factors.is_empty(), now).is_ok()
    }
}

/// That a person proved who they are, and when. It's needed to change second factors, and the email address without a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proof {
    pub at: Timestamp,
    /// With which second factor; `None` for a recovery code, and for a password or a provider where there is none.
    pub by: Option<Factor>,
}

impl Proof {
    /// Whether it counts at an instant, for as long as a [`Confirmation`].
    pub fn counts(&self, now: Timestamp) -> bool {
        (now - self.at).abs() <= Confirmation::LASTS
    }

    /// The same for an approval, which takes a second factor.
    pub fn confirmation(self) -> Option<Confirmation> {
        self.by.map(|by| Confirmation { by, at: self.at })
    }
}

impl From<Confirmation> for Proof {
    fn from(Confirmation { by, at }: Confirmation) -> Self {
        Self { at, by: Some(by) }
    }
}

/// Whether second factors can be changed: by someone who proved lately who they are. A recovery code is enough for that,
/// since they may have lost the rest.
fn check(proof: Option<Proof>, has_factors: bool, now: Timestamp) -> Result<(), Error> {
    if proof.is_some_and(|proof| proof.counts(now)) {
        return Ok(());
    }
    if has_factors {
        return Err(Refusal::StepUpRequired.into());
    }
    Err(Error::field("password", t!(second_factor.password_again)))
}

/// The second factors of a login.
#[tracing::instrument(skip_all)]
pub async fn own(system: &System, login: LoginId) -> Result<OwnFactors, Error> {
    let tx = system.store.read().await?;
    let own = |stored: factors::Stored| OwnFactor {
        id: stored.id,
        factor: stored.factor,
        name: stored.name,
        created_at: stored.created_at,
        used_at: stored.used_at,
        can_confirm: stored.verifies_user != Some(false),
    };
    Ok(OwnFactors {
        factors: factors::of_login(&tx, login).await?.into_iter().map(own).collect(),
        recovery_codes: factors::recovery_codes_left(&tx, login).await?,
    })
}

/// Whether browsers have passkeys here: not at a public address without TLS, nor with an IP address.
pub fn has_passkeys(system: &System) -> bool {
    passkey::Site::of(system).is_some()
}

/// Whether a login has any.
#[tracing::instrument(skip_all)]
pub async fn any(system: &System, login: LoginId) -> Result<bool, Error> {
    factors::any(&system.store.read().await?, login).await
}

/// Lets a person into their organization, unless it requires a second factor and they have none. Tells whether it requires one.
///
/// # Errors
/// [`Error::SecondFactorMissing`].
#[tracing::instrument(skip_all)]
pub async fn admit(system: &System, caller: &Caller, login: LoginId) -> Result<bool, Error> {
    let tx = system.store.read_single().await?;
    let required = organizations::requires_second_factor(&tx, caller.organization).await?;
    if required && !factors::any(&tx, login).await? { Err(Error::SecondFactorMissing) } else { Ok(required) }
}

/// The organizations that a login can open without a second factor, by name.
#[tracing::instrument(skip_all)]
pub async fn open_without(system: &System, login: LoginId) -> Result<Vec<Membership>, Error> {
    let tx = system.store.read().await?;
    let mut open = members::memberships(&tx, login).await?;
    let mut closed = Vec::new();
    for held in &open {
        if organizations::requires_second_factor(&tx, held.organization.id).await? {
            closed.push(held.organization.id);
        }
    }
    open.retain(|held| !closed.contains(&held.organization.id));
    Ok(open)
}

/// Writes what happened to a login into the log of each of its organizations. The person gets one email of it, also if it was
/// their own act: someone else could have done it in their place. They are alerted of what the server's administrator did.
async fn tell(tx: &Tx, system: &System, login: LoginId, actor: Who, happening: &Happening) -> Result<(), Error> {
    let mut memberships = members::memberships(tx, login).await?;
    // Whoever writes to several organizations locks them in the same order.
    memberships.sort_by_key(|held| held.organization.id);
    for held in memberships {
        let actor = match actor {
            Who::Owner => Actor::member(held.member),
            Who::Administrator => Actor::System,
        };
        let about = (held.member, held.name.as_str());
        events::tell_about(tx, system, held.organization.id, actor, about, happening.clone()).await?;
    }
    if actor == Who::Owner {
        let owner = logins::find(tx, login).await?.ok_or(Error::Unauthenticated)?;
        let about = About::SecondFactor { title: happening.kind().title().to_owned(), did: happening.sentence() };
        account_mails::enqueue(tx, Some(login), &owner.email, &about, system.now()).await?;
    }
    Ok(())
}

/// Who changed how a login can be confirmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Who {
    /// The person.
    Owner,
    /// Whoever runs the server.
    Administrator,
}
