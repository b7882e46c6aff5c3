//! Links a provider account to the current user's login, even if their email addresses differ.

use super::groups::MemberSync;
use super::sign_in::{LinkChange, lock_organizations, update_memberships};
use super::{Identity, Provider, duplicates};
use crate::accounts::factors::Proof;
use crate::store::account_mails::{self, About};
use crate::store::logins::Login;
use crate::store::{Tx, facts, logins, members, providers};
use crate::{Error, System};
use governance::Timestamp;
use governance::ids::LoginId;

/// Links a provider account, and emails the user. The link is a new way to log in, so it needs a recent `proof`, unless
/// the provider verified the login's own address. An account can move over from a login whose members are all
/// deactivated.
///
/// An account that belongs to an active member is refused. But if the user just logged in to it (`authenticated_at`),
/// they have shown that both members are theirs, and one is marked as a duplicate.
///
/// Fails with a user-facing [`Error::Conflict`] if:
/// - the proof is missing
/// - the provider restricts domains, and the account has no verified address in them
/// - the account belongs to another member
/// - the login already has another account at this provider
#[tracing::instrument(skip_all)]
pub async fn link(
    system: &System,
    login: LoginId,
    identity: &Identity,
    authenticated_at: Option<Timestamp>,
    proof: Option<Proof>,
) -> Result<(), Error> {
    let (provider, identity) = identity.checked(system)?;
    // Anyone can create an account at such a provider and enter an unverified address in an allowed domain.
    if identity.email.is_empty() && !provider.domains.is_empty() {
        return Err(Error::Conflict(t!(single_sign_on.link_unverified, provider = provider.name)));
    }
    let (tx, now) = (system.store.write().await?, system.now());
    let login = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
    let is_own_address = identity.email == login.email;
    let is_proved = proof.is_some_and(|proof| proof.counts(now));
    if !is_own_address && !is_proved {
        return Err(Error::Conflict(t!(single_sign_on.confirm_before_link).to_owned()));
    }
    lock_organizations(&tx, provider, login.id, LinkChange::Linked { taken_from: None }).await?;
    match providers::of_login(&tx, login.id).await?.into_iter().find(|link| link.issuer == provider.issuer) {
        Some(link) if link.subject == identity.subject => return Ok(()),
        Some(_) => {
            let says = t!(single_sign_on.other_account_linked, provider = provider.name, email = login.email);
            return Err(Error::Conflict(says));
        }
        None => {}
    }
    let taken = || Error::Conflict(t!(single_sign_on.account_of_other_member, provider = provider.name));
    let earlier = providers::by_subject(&tx, &provider.issuer, &identity.subject).await?;
    if let Some(earlier) = &earlier {
        if !is_replaced_by(&tx, earlier.login, login.id).await? {
            if is_proved && authenticated_at.is_some_and(|at| Proof { at, by: None }.counts(now)) {
                Box::pin(mark_members(&tx, system, provider, login.id, earlier.login)).await?;
                tx.commit().await?;
            }
            return Err(taken());
        }
        providers::delete(&tx, earlier).await?;
    }
    providers::link(&tx, &identity.link_to(login.id, now)).await?;
    if is_own_address {
        logins::verify(&tx, login.id, now).await?;
    } else if is_address_of_other_member(&tx, &login, &identity.email).await? {
        return Err(taken());
    }
    let change = LinkChange::Linked { taken_from: earlier.map(|link| link.login) };
    Box::pin(update_memberships(&tx, system, provider, &identity, &login, change)).await?.map_err(Error::Conflict)?;

    let about = About::ProviderLinked { provider: provider.name.clone() };
    account_mails::enqueue(&tx, Some(login.id), &login.email, &about, now).await?;
    tx.commit().await
}

/// Marks the members of two logins as the same person, in each organization that has both.
async fn mark_members(
    tx: &Tx,
    system: &System,
    provider: &Provider,
    one: LoginId,
    other: LoginId,
) -> Result<(), Error> {
    for (organization, member, _) in logins::members(tx, one).await? {
        if let Some(other) = providers::member(tx, organization, other).await? {
            let roster = &facts::roster(tx, organization).await?;
            duplicates::mark_pair(MemberSync { tx, system, organization, provider, roster }, [member, other]).await?;
        }
    }
    Ok(())
}

/// Returns whether `old` is deactivated everywhere and `new` is a member of all its organizations. Otherwise, moving
/// the account could let a deactivated person rejoin.
async fn is_replaced_by(tx: &Tx, old: LoginId, new: LoginId) -> Result<bool, Error> {
    let (theirs, own) = (logins::members(tx, old).await?, logins::members(tx, new).await?);
    let is_covered = theirs.iter().all(|(organization, ..)| own.iter().any(|(own, ..)| own == organization));
    Ok(is_covered && members::memberships(tx, old).await?.is_empty())
}

/// Returns whether `email` belongs to another active member whose account is in use. A member that SCIM created but no
/// one has used is merged instead.
async fn is_address_of_other_member(tx: &Tx, login: &Login, email: &str) -> Result<bool, Error> {
    for (organization, member, _) in logins::members(tx, login.id).await?.into_iter().filter(|_| !email.is_empty()) {
        let roster = facts::roster(tx, organization).await?;
        for other in
            duplicates::find_unmarked(tx, organization, &roster, member, duplicates::identify_address(email)).await?
        {
            if other.active && duplicates::is_in_use(tx, other.id).await? {
                return Ok(true);
            }
        }
    }
    Ok(false)
}
