//! Second factors: passkeys, authenticator apps, and recovery codes in case both are lost. Like the password, they
//! belong to a login and apply in all of its organizations.
//!
//! | module | purpose |
//! |---|---|
//! | `add` | add a passkey or an app, and create recovery codes with the first one |
//! | `change` | rename or remove a factor, renew the recovery codes |
//! | `confirm` | check a login's second step, log in with a passkey, confirm an approval |
//! | `passkey`, `codes` | verify WebAuthn responses and TOTP codes |
//! | `wrong_codes` | limit wrong codes per day |
//!
//! Changing factors requires recent authentication ([`Proof`]), so no one can do it at an unattended computer. The user
//! gets an email about each change.

mod add;
mod change;
mod codes;
mod confirm;
mod passkey;
mod public_key;
mod wrong_codes;

pub use add::{AddedFactor, AuthenticatorSetup, add_app, add_passkey, creation_options, new_app};
pub(super) use change::remove_all_on_takeover;
pub use change::{remove, remove_all, rename, renew_recovery_codes};
pub use confirm::{FactorResponse, confirm, log_in, request_options, second_step_options, verify_second_step};
pub use passkey::challenge;

use super::login::{Memberships, memberships_with_requirements};
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::{factors, logins};
use crate::store::organization::{members, organizations};
use crate::store::outgoing::account_mails::{self, AccountMailKind};
use crate::{Caller, Error, System};
use governance::event::{Actor, EventDetail};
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
    /// False for a passkey that has never verified its user, such as a security key without a PIN.
    pub can_confirm: bool,
}

/// A login's second factors, as their owner sees them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OwnFactors {
    /// Sorted oldest first.
    pub factors: Vec<OwnFactor>,
    /// Number of unused recovery codes.
    pub recovery_codes: u64,
}

impl OwnFactors {
    pub fn has(&self, factor: Factor) -> bool {
        self.factors.iter().any(|own| own.factor == factor)
    }

    /// Returns whether `proof` is recent enough to change these factors.
    pub fn can_change(&self, proof: Option<Proof>, now: Timestamp) -> bool {
        require_recent_proof(proof, !self.factors.is_empty(), now).is_ok()
    }
}

/// Evidence that a user authenticated at a certain time. Required to change second factors, and to change the email
/// address without a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proof {
    pub at: Timestamp,
    /// The second factor used. `None` for a recovery code, or for a password or provider if the user has no second
    /// factor.
    pub by: Option<Factor>,
}

impl Proof {
    /// Returns whether the proof is still valid at `now`. It lasts as long as a [`Confirmation`].
    pub fn is_recent(&self, now: Timestamp) -> bool {
        (now - self.at).abs() <= Confirmation::TTL
    }

    /// Converts the proof into a confirmation for an approval, if a second factor was used.
    pub fn confirmation(self) -> Option<Confirmation> {
        self.by.map(|by| Confirmation { by, at: self.at })
    }
}

impl From<Confirmation> for Proof {
    fn from(Confirmation { by, at }: Confirmation) -> Self {
        Self { at, by: Some(by) }
    }
}

/// Fails unless the user authenticated recently enough to change second factors. A recovery code is enough, because the
/// user might have lost their other factors.
fn require_recent_proof(proof: Option<Proof>, has_factors: bool, now: Timestamp) -> Result<(), Error> {
    if proof.is_some_and(|proof| proof.is_recent(now)) {
        return Ok(());
    }
    if has_factors {
        return Err(Refusal::StepUpRequired.into());
    }
    Err(Error::field("password", t!(second_factor.password_again)))
}

#[operation]
pub async fn list(system: &System, login: LoginId) -> Result<OwnFactors, Error> {
    let tx = system.store.read().await?;
    let to_own_factor = |stored: factors::StoredFactor| OwnFactor {
        id: stored.id,
        factor: stored.factor,
        name: stored.name,
        created_at: stored.created_at,
        used_at: stored.used_at,
        can_confirm: stored.verifies_user != Some(false),
    };
    Ok(OwnFactors {
        factors: factors::list_for_login(&tx, login).await?.into_iter().map(to_own_factor).collect(),
        recovery_codes: factors::recovery_codes_left(&tx, login).await?,
    })
}

/// Returns whether browsers support passkeys at the base URL. They don't at an IP address, or without TLS outside
/// localhost.
pub fn has_passkeys(system: &System) -> bool {
    passkey::RelyingParty::for_system(system).is_some()
}

/// Returns whether a login has any second factor.
#[operation]
pub async fn any(system: &System, login: LoginId) -> Result<bool, Error> {
    factors::has_any(&system.store.read().await?, login).await
}

/// Enforces the organization's second-factor requirement, and returns whether it has one.
///
/// Fails with [`Error::SecondFactorMissing`] if a second factor is required and the login has none.
#[operation]
pub async fn enforce_requirement(
    system: &System,
    caller: &Caller,
    login: LoginId,
    memberships: &Memberships,
) -> Result<bool, Error> {
    let required = memberships.requiring_factor.contains(&caller.organization);
    if required && !any(system, login).await? { Err(Error::SecondFactorMissing) } else { Ok(required) }
}

/// Returns the login's memberships in organizations that don't require a second factor, sorted by name.
#[operation]
pub async fn memberships_not_requiring_factor(system: &System, login: LoginId) -> Result<Vec<Membership>, Error> {
    let Memberships { mut all, requiring_factor } = memberships_with_requirements(system, login).await?;
    all.retain(|membership| !requiring_factor.contains(&membership.organization.id));
    Ok(all)
}

/// Sorts by organization ID, the order in which every writer locks several organizations.
async fn memberships_in_lock_order(tx: &Tx, login: LoginId) -> Result<Vec<Membership>, Error> {
    let mut memberships = members::memberships(tx, login).await?;
    memberships.sort_by_key(|membership| membership.organization.id);
    Ok(memberships)
}

/// Locks a login and returns its factors. Its organizations are locked first, because [`record_and_notify`] needs them
/// and other writers lock in that order.
async fn lock_for_change(tx: &Tx, login: LoginId) -> Result<Vec<factors::StoredFactor>, Error> {
    for membership in memberships_in_lock_order(tx, login).await? {
        organizations::lock(tx, membership.organization.id).await?;
    }
    factors::list_for_update(tx, login).await
}

/// Records an event in the audit log of each of the login's organizations. If the user is the actor, they get one
/// email, because someone else could have acted as them. If the server administrator is the actor, the user gets an
/// alert.
async fn record_and_notify(
    tx: &Tx,
    system: &System,
    login: LoginId,
    actor: FactorActor,
    detail: &EventDetail,
) -> Result<(), Error> {
    for membership in memberships_in_lock_order(tx, login).await? {
        let actor = match actor {
            FactorActor::Owner => Actor::member(membership.member),
            FactorActor::Administrator => Actor::System,
        };
        let about = (membership.member, membership.name.as_str());
        events::record_about_member(tx, system, membership.organization.id, actor, about, detail.clone()).await?;
    }
    if actor == FactorActor::Owner {
        let owner = logins::find(tx, login).await?.ok_or(Error::Unauthenticated)?;
        let about = AccountMailKind::SecondFactor { title: detail.kind().title().to_owned(), did: detail.sentence() };
        account_mails::enqueue(tx, Some(login), &owner.email, &about, system.now()).await?;
    }
    Ok(())
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FactorActor {
    /// The user who owns the login, not an organization's owner.
    Owner,
    /// The server administrator.
    Administrator,
}
