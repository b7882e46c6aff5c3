//! Links a provider account to the current user's login, even if their email addresses differ.

use super::groups::MemberSync;
use super::sign_in::{LinkChange, lock_organizations, update_memberships};
use super::{Identity, Provider, duplicates};
use crate::accounts::factors::Proof;
use crate::store::Tx;
use crate::store::identity::logins::Login;
use crate::store::identity::{logins, providers};
use crate::store::organization::{facts, members};
use crate::store::outgoing::account_mails::{self, AccountMailKind};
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
#[operation]
pub async fn link(
    system: &System,
    login: LoginId,
    identity: &Identity,
    authenticated_at: Option<Timestamp>,
    proof: Option<Proof>,
) -> Result<(), Error> {
    let (provider, identity) = identity.validate(system)?;
    // A domain restriction needs a verified address, because anyone can enter an unverified one in an allowed domain.
    if identity.email.is_empty() && !provider.domains.is_empty() {
        return Err(Error::Conflict(t!(single_sign_on.link_unverified, provider = provider.name)));
    }
    let (tx, now) = (system.store.write().await?, system.now());
    let login = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
    let is_own_address = identity.email == login.email;
    let is_proved = proof.is_some_and(|proof| proof.is_recent(now));
    if !is_own_address && !is_proved {
        return Err(Error::Conflict(t!(single_sign_on.confirm_before_link).to_owned()));
    }
    lock_organizations(&tx, provider, login.id, LinkChange::Linked { taken_from: None }).await?;
    match providers::for_login(&tx, login.id).await?.into_iter().find(|link| link.issuer == provider.issuer) {
        Some(link) if link.subject == identity.subject => return Ok(()),
        Some(_) => {
            let message = t!(single_sign_on.other_account_linked, provider = provider.name, email = login.email);
            return Err(Error::Conflict(message));
        }
        None => {}
    }
    let taken_error = || Error::Conflict(t!(single_sign_on.account_of_other_member, provider = provider.name));
    let existing_link = providers::by_subject(&tx, &provider.issuer, &identity.subject).await?;
    if let Some(existing_link) = &existing_link {
        if !is_replaced_by(&tx, existing_link.login, login.id).await? {
            if is_proved && authenticated_at.is_some_and(|at| Proof { at, by: None }.is_recent(now)) {
                Box::pin(mark_as_duplicates(&tx, system, provider, login.id, existing_link.login)).await?;
                tx.commit().await?;
            }
            return Err(taken_error());
        }
        providers::delete(&tx, existing_link).await?;
    }
    providers::link(&tx, &identity.link_to(login.id, now)).await?;
    if is_own_address {
        logins::mark_verified(&tx, login.id, now).await?;
    } else if is_address_of_other_member(&tx, &login, &identity.email).await? {
        return Err(taken_error());
    }
    let change = LinkChange::Linked { taken_from: existing_link.map(|link| link.login) };
    Box::pin(update_memberships(&tx, system, provider, &identity, &login, change)).await?.map_err(Error::Conflict)?;

    let about = AccountMailKind::ProviderLinked { provider: provider.name.clone() };
    account_mails::enqueue(&tx, Some(login.id), &login.email, &about, now).await?;
    tx.commit().await
}

/// Marks the members of two logins as the same person, in each organization that has both.
async fn mark_as_duplicates(
    tx: &Tx,
    system: &System,
    provider: &Provider,
    one: LoginId,
    other: LoginId,
) -> Result<(), Error> {
    for (organization, member, _) in logins::memberships(tx, one).await? {
        if let Some(other) = providers::find_member(tx, organization, other).await? {
            let roster = &facts::roster(tx, organization).await?;
            duplicates::mark_pair(MemberSync { tx, system, organization, provider, roster }, [member, other]).await?;
        }
    }
    Ok(())
}

/// Returns whether a provider account can move from login `old` to `new`: `old` is deactivated everywhere, and `new` is
/// a member of all its organizations. Any other move could let a deactivated person rejoin.
async fn is_replaced_by(tx: &Tx, old: LoginId, new: LoginId) -> Result<bool, Error> {
    let (old_members, new_members) = (logins::memberships(tx, old).await?, logins::memberships(tx, new).await?);
    let is_covered = old_members
        .iter()
        .all(|(organization, ..)| new_members.iter().any(|(new_members, ..)| new_members == organization));
    Ok(is_covered && members::memberships(tx, old).await?.is_empty())
}

/// Returns whether `email` belongs to another active member whose account is in use. A member that SCIM created but no
/// one has used is merged instead.
async fn is_address_of_other_member(tx: &Tx, login: &Login, email: &str) -> Result<bool, Error> {
    for (organization, member, _) in logins::memberships(tx, login.id).await?.into_iter().filter(|_| !email.is_empty())
    {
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
