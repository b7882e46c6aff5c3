//! Links the account of a provider to the login of someone who is logged in, whatever its address.

use super::sign_in::{LinkChange, lock_organizations, update_memberships};
use super::{Identity, duplicates};
use crate::accounts::factors::Proof;
use crate::store::account_mails::{self, About};
use crate::store::logins::Login;
use crate::store::{Tx, facts, logins, members, providers};
use crate::{Error, System};
use governance::ids::LoginId;

/// Links an account, and mails the login's holder. The link is a new way in, so it needs a recent `proof`, unless the provider
/// verified the login's own address. An account moves over from a login whose members are all deactivated.
///
/// # Errors
/// [`Error::NotFound`] for an unknown provider; [`Error::Conflict`], in words, without a proof, for an address outside the
/// provider's domains, for the account of another member, and where the login has another account there.
pub async fn link(system: &System, login: LoginId, identity: &Identity, proof: Option<Proof>) -> Result<(), Error> {
    let (provider, identity) = identity.checked(system)?;
    let (tx, now) = (system.store.write().await?, system.now());
    let login = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
    let is_own_address = identity.email == login.email;
    if !is_own_address && !proof.is_some_and(|proof| proof.counts(now)) {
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
    Box::pin(update_memberships(&tx, system, provider, &identity, &login, change)).await?;

    let about = About::ProviderLinked { provider: provider.name.clone() };
    account_mails::enqueue(&tx, Some(login.id), &login.email, &about, now).await?;
    tx.commit().await
}

/// Whether `old` is deactivated everywhere, and `new` is a member in each of its organizations. Elsewhere the account could let
/// someone join again who was deactivated.
async fn is_replaced_by(tx: &Tx, old: LoginId, new: LoginId) -> Result<bool, Error> {
    let (theirs, own) = (logins::members(tx, old).await?, logins::members(tx, new).await?);
    let is_covered = theirs.iter().all(|(organization, ..)| own.iter().any(|(own, ..)| own == organization));
    Ok(is_covered && members::memberships(tx, old).await?.is_empty())
}

/// Whether the address is that of an active member whom someone uses. One that SCIM only created is merged instead.
async fn is_address_of_other_member(tx: &Tx, login: &Login, email: &str) -> Result<bool, Error> {
    for (organization, member, _) in logins::members(tx, login.id).await?.into_iter().filter(|_| !email.is_empty()) {
        let roster = facts::roster(tx, organization).await?;
        for other in duplicates::unmarked(tx, organization, &roster, member, duplicates::of_address(email)).await? {
            if other.active && duplicates::is_in_use(tx, other.id).await? {
                return Ok(true);
            }
        }
    }
    Ok(false)
}
