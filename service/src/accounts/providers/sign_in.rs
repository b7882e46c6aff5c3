//! Logs in with a provider account.
//!
//! An account is linked to a login once, by an email address that the provider has verified, and is identified by its
//! subject from then on. The login's holder must also have verified the address, or be logged in. Otherwise an attacker
//! could create a login for someone else's address and wait for its owner.
//!
//! If no login exists, one is created if the user has an invitation or an organization lets them join. Group rules are
//! applied again at every login. Everything runs in one transaction, so a refused login stores nothing except the new
//! address of a known account.

use super::groups::MemberSync;
use super::{Provider, duplicates, scim};
use crate::accounts::{SignedIn, factors, invitations, is_verified, password};
use crate::break_glass::ending;
use crate::store::logins::Login;
use crate::store::providers::Link;
use crate::store::scim::connections;
use crate::store::{Tx, account_links, events, facts, logins, members, organizations, providers, sessions};
use crate::{Error, System, input};
use governance::event::{Actor, Happening};
use governance::ids::{LoginId, OrganizationId};
use governance::people::Member;
use governance::single_sign_on::Described;
use governance::{FieldErrors, Timestamp};
use std::collections::BTreeSet;

/// A provider's claims about a user who logged in there. The signature has already been verified.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Identity {
    /// The provider's issuer URL.
    pub issuer: String,
    /// The provider's id for the account.
    pub subject: String,
    pub email: String,
    /// Whether the email address is verified.
    pub is_verified: bool,
    pub name: String,
    /// The user's groups, or `None` if the provider doesn't send groups.
    pub groups: Option<BTreeSet<String>>,
}

impl Identity {
    /// Returns the provider, and a copy of the identity whose address is either verified or empty. An unverified
    /// address proves nothing.
    ///
    /// Fails with [`Error::Conflict`] if the address is outside the provider's domains.
    pub(super) fn checked<'a>(&self, system: &'a System) -> Result<(&'a Provider, Self), Error> {
        let provider = system.provider(&self.issuer).ok_or(Error::NotFound(t!(errors.provider)))?;
        let email = Some(self.email.trim().to_lowercase()).filter(|email| input::is_email(email));
        if let Some(domain) = email.as_deref().and_then(|email| provider.refused_domain(email)) {
            return Err(Error::Conflict(t!(single_sign_on.domain_not_allowed, domain, provider = provider.name)));
        }
        Ok((provider, Self { email: email.filter(|_| self.is_verified).unwrap_or_default(), ..self.clone() }))
    }

    pub(super) fn link_to(&self, login: LoginId, now: Timestamp) -> Link {
        let Self { issuer, subject, email, groups, .. } = self.clone();
        Link { issuer, subject, login, email, groups, linked_at: now, used_at: now }
    }
}

/// Logs in. With an `invitation` secret, the user joins and enters that organization. Otherwise they enter their first
/// organization by name. `holder` is the login that is already signed in to the same browser, if any. An unknown
/// account must then have that login's address.
///
/// Fails with a user-facing [`Error::Conflict`] if the user belongs to no organization, or if the address:
/// - isn't verified, and the account is unknown
/// - isn't in an allowed domain
/// - belongs to another account at the provider, or possibly to another login here
#[tracing::instrument(skip_all)]
pub async fn sign_in(
    system: &System,
    identity: Identity,
    invitation: Option<&str>,
    holder: Option<LoginId>,
) -> Result<SignedIn, Error> {
    let sent_email = identity.email.trim().to_lowercase();
    let (provider, identity) = identity.checked(system)?;
    let tx = system.store.write().await?;
    let (login, change) = match providers::by_subject(&tx, &provider.issuer, &identity.subject).await? {
        Some(known) => known_login(&tx, system, provider, &identity, known).await?,
        None if sent_email.is_empty() => {
            return Err(Error::Conflict(t!(single_sign_on.no_email, provider = provider.name)));
        }
        None if identity.email.is_empty() => {
            let says = t!(single_sign_on.email_unverified, provider = provider.name, email = sent_email);
            return Err(Error::Conflict(says));
        }
        None => login_by_address(&tx, system, provider, &identity, holder).await?,
    };
    let entered = match invitation {
        Some(secret) => Some(invitations::accept_with_provider(&tx, system, secret, &login, &identity.email).await?),
        None => None,
    };
    let first = Box::pin(update_memberships(&tx, system, provider, &identity, &login, change)).await?;
    // A new address can reveal that this member is a duplicate. Commit that even though the login is refused.
    if first.is_ok() || change == LinkChange::NewAddress {
        tx.commit().await?;
    }
    Ok(SignedIn { login: login.id, organization: entered.unwrap_or(first.map_err(Error::Conflict)?) })
}

/// The effect of a single sign-on login on the link between a provider account and a login.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LinkChange {
    None,
    NewAddress,
    /// The account was linked to an existing login.
    Linked {
        /// The login that the account was previously linked to.
        taken_from: Option<LoginId>,
    },
}

/// Locks the organizations that a login with this provider can change, in id order, and returns them. Call this before
/// the first write, because all writers lock organizations first.
pub(super) async fn lock_organizations(
    tx: &Tx,
    provider: &Provider,
    login: LoginId,
    change: LinkChange,
) -> Result<BTreeSet<OrganizationId>, Error> {
    let mut concerned = BTreeSet::from_iter(providers::organizations_with_rules(tx).await?);
    concerned.extend(connections::of_issuer(tx, &provider.issuer).await?.iter().map(|with| with.organization));
    if change != LinkChange::None {
        concerned.extend(logins::members(tx, login).await?.into_iter().map(|(organization, ..)| organization));
    }
    for organization in &concerned {
        organizations::lock(tx, *organization).await?;
    }
    Ok(concerned)
}

/// Applies the provider's claims to the login's memberships. Returns the user's first organization by name, or a
/// message that explains why they have no active membership.
pub(super) async fn update_memberships(
    tx: &Tx,
    system: &System,
    provider: &Provider,
    identity: &Identity,
    login: &Login,
    change: LinkChange,
) -> Result<Result<OrganizationId, String>, Error> {
    let concerned = lock_organizations(tx, provider, login.id, change).await?;
    for &organization in &concerned {
        let roster = &facts::roster(tx, organization).await?;
        bring_up_to_date(MemberSync { tx, system, organization, provider, roster }, identity, login, change).await?;
        ending::end_lost_sessions(tx, system, organization, Actor::System).await?;
    }
    scim::confirm_address(tx, system, identity, login).await?;

    let memberships = members::memberships(tx, login.id).await?;
    let Some(first) = memberships.first().map(|held| held.organization.id) else {
        return Ok(Err(why_no_member(tx, provider, identity, login, &concerned).await?));
    };
    for held in memberships.iter().filter(|_| matches!(change, LinkChange::Linked { .. })) {
        let (actor, subject) = (Actor::member(held.member), t!(subjects.member, name = held.name));
        let happening = Happening::ProviderLinked { provider: provider.name.clone() };
        events::tell_of(tx, system, held.organization.id, actor, subject, happening).await?;
    }
    Ok(Ok(first))
}

async fn why_no_member(
    tx: &Tx,
    provider: &Provider,
    identity: &Identity,
    login: &Login,
    organizations: &BTreeSet<OrganizationId>,
) -> Result<String, Error> {
    let email = if identity.email.is_empty() { &login.email } else { &identity.email };
    let mut is_known = !logins::members(tx, login.id).await?.is_empty();
    for &organization in organizations {
        let (roster, person) =
            (facts::roster(tx, organization).await?, duplicates::identify_login(tx, organization, login).await?);
        let own = providers::member(tx, organization, login.id).await?;
        if own.and_then(|own| roster.active(roster.duplicate_of(own)?)).is_some() {
            return Ok(t!(single_sign_on.duplicate_login, provider = provider.name));
        }
        match duplicates::find(tx, organization, &roster, person).await?.first() {
            Some(member) if member.active => {
                return Ok(t!(single_sign_on.address_of_member, email, provider = provider.name));
            }
            found => is_known |= found.is_some(),
        }
    }
    Ok(if is_known { t!(single_sign_on.not_active, email) } else { t!(single_sign_on.not_invited, email) })
}

/// Returns the login of an already linked account, and stores the provider's latest claims.
async fn known_login(
    tx: &Tx,
    system: &System,
    provider: &Provider,
    identity: &Identity,
    known: Link,
) -> Result<(Login, LinkChange), Error> {
    let mut link = identity.link_to(known.login, system.now());
    if link.email.is_empty() {
        link.email.clone_from(&known.email);
    }
    let change = if link.email == known.email { LinkChange::None } else { LinkChange::NewAddress };
    lock_organizations(tx, provider, known.login, change).await?;
    providers::used(tx, &link).await?;
    let login = logins::find(tx, known.login)
        .await?
        .ok_or_else(|| Error::internal("failed to find the login of a provider link"))?;
    Ok((login, change))
}

/// Links an unknown account to the login with its verified address, or to a new login.
async fn login_by_address(
    tx: &Tx,
    system: &System,
    provider: &Provider,
    identity: &Identity,
    holder: Option<LoginId>,
) -> Result<(Login, LinkChange), Error> {
    let (now, email) = (system.now(), identity.email.as_str());
    let (login, change) = match logins::by_email(tx, email).await? {
        Some(login) => {
            let change = LinkChange::Linked { taken_from: None };
            lock_organizations(tx, provider, login.id, change).await?;
            if holder != Some(login.id) && !is_verified(tx, login.id).await? {
                claim(tx, system, provider, &login).await?;
            }
            (login, change)
        }
        None => {
            let login = Login {
                id: system.new_id(),
                email: email.to_owned(),
                name: name_of(identity),
                password_hash: String::new(),
            };
            lock_organizations(tx, provider, login.id, LinkChange::None).await?;
            logins::insert(tx, &login, now).await?;
            (login, LinkChange::None)
        }
    };
    // Both logins most likely belong to the same person, who would end up as two members.
    if let Some(holder) = holder.filter(|holder| *holder != login.id) {
        let own = logins::find(tx, holder).await?.ok_or(Error::Unauthenticated)?.email;
        return Err(Error::Conflict(t!(single_sign_on.logged_in_as_other, own, email)));
    }
    if providers::of_login(tx, login.id).await?.iter().any(|other| other.issuer == provider.issuer) {
        return Err(Error::Conflict(t!(single_sign_on.other_account_linked, provider = provider.name, email)));
    }
    providers::link(tx, &identity.link_to(login.id, now)).await?;
    // The provider has verified the address.
    logins::verify(tx, login.id, now).await?;
    Ok((login, change))
}

/// Hands an unverified login over to the real owner of its address. Someone else might have created the login, so this
/// removes its password, second factors, linked accounts, sessions and one-time links.
///
/// Fails with [`Error::Conflict`] if the login has a usable password.
async fn claim(tx: &Tx, system: &System, provider: &Provider, login: &Login) -> Result<(), Error> {
    if password::works(system, login) {
        let (email, name) = (&login.email, &provider.name);
        let says = t!(single_sign_on.link_first, email, provider = name);
        return Err(Error::Conflict(says));
    }
    logins::set_password(tx, login, "").await?;
    factors::remove_of_earlier_holder(tx, system, login.id).await?;
    providers::unlink(tx, login.id).await?;
    account_links::delete_of(tx, login.id).await?;
    sessions::delete_of(tx, login.id, None).await
}

/// Returns the user's name, or the part of the address before the `@` if the provider sent no valid name.
fn name_of(identity: &Identity) -> String {
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", &identity.name);
    if errors.is_empty() { name } else { identity.email.split('@').next().unwrap_or_default().to_owned() }
}

/// Adds the user to the organization if a rule allows it, and syncs the teams and org roles that their groups grant.
async fn bring_up_to_date(
    sync: MemberSync<'_>,
    identity: &Identity,
    login: &Login,
    change: LinkChange,
) -> Result<(), Error> {
    let MemberSync { tx, organization, .. } = sync;
    let member = providers::member(tx, organization, login.id).await?;
    let earlier = match change {
        LinkChange::Linked { taken_from: Some(earlier) } => providers::member(tx, organization, earlier).await?,
        _ => None,
    };
    let roster = &match member.filter(|_| change != LinkChange::None) {
        Some(member) => duplicates::merge(sync, member, earlier).await?,
        None => sync.roster.clone(),
    };
    let sync = MemberSync { roster, ..sync };
    if scim::at_login(sync, identity, login, member).await? {
        return Ok(());
    }
    if let Some(id) = member {
        let member = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
        return sync.follow_groups(member, member).await;
    }
    let person = Described { issuer: &identity.issuer, email: &identity.email, groups: identity.groups.as_ref() };
    let roles = sync.rules().await?.joins_with(&person);
    if roles.is_empty() {
        return Ok(());
    }
    let known = duplicates::identify_login(tx, organization, login).await?;
    if !duplicates::find(tx, organization, roster, known).await?.is_empty() {
        return Ok(());
    }
    let new = sync.enrol(login, login.name.clone()).await?;
    sync.follow_groups(&new, &Member { roles, ..new.clone() }).await
}
