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
use crate::directory::lost_rights;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::logins::Login;
use crate::store::identity::providers::LinkedAccount;
use crate::store::identity::scim::connections;
use crate::store::identity::{account_links, logins, providers, sessions};
use crate::store::organization::{facts, members, organizations};
use crate::{Error, System, input};
use governance::event::{Actor, EventDetail};
use governance::ids::{LoginId, OrganizationId};
use governance::organization::people::Member;
use governance::organization::single_sign_on::ProviderIdentity;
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
    pub(super) fn validate<'a>(&self, system: &'a System) -> Result<(&'a Provider, Self), Error> {
        let provider = system.provider(&self.issuer).ok_or(Error::NotFound(t!(errors.provider)))?;
        let email = Some(self.email.trim().to_lowercase()).filter(|email| input::is_email(email));
        if let Some(domain) = email.as_deref().and_then(|email| provider.refused_domain(email)) {
            return Err(Error::Conflict(t!(single_sign_on.domain_not_allowed, domain, provider = provider.name)));
        }
        Ok((provider, Self { email: email.filter(|_| self.is_verified).unwrap_or_default(), ..self.clone() }))
    }

    pub(super) fn link_to(&self, login: LoginId, now: Timestamp) -> LinkedAccount {
        let Self { issuer, subject, email, groups, .. } = self.clone();
        LinkedAccount { issuer, subject, login, email, groups, linked_at: now, used_at: now }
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
#[operation]
pub async fn sign_in(
    system: &System,
    identity: Identity,
    invitation: Option<&str>,
    holder: Option<LoginId>,
) -> Result<SignedIn, Error> {
    let sent_email = identity.email.trim().to_lowercase();
    let (provider, identity) = identity.validate(system)?;
    let tx = system.store.write_across_organizations().await?;
    let (login, change) = match providers::by_subject(&tx, &provider.issuer, &identity.subject).await? {
        Some(known) => refresh_linked_login(&tx, system, provider, &identity, known).await?,
        None if sent_email.is_empty() => {
            return Err(Error::Conflict(t!(single_sign_on.no_email, provider = provider.name)));
        }
        None if identity.email.is_empty() => {
            let message = t!(single_sign_on.email_unverified, provider = provider.name, email = sent_email);
            return Err(Error::Conflict(message));
        }
        None => link_by_address(&tx, system, provider, &identity, holder).await?,
    };
    let invited_organization = match invitation {
        Some(secret) => Some(invitations::accept_with_provider(&tx, system, secret, &login, &identity.email).await?),
        None => None,
    };
    let first_organization = Box::pin(update_memberships(&tx, system, provider, &identity, &login, change)).await?;
    // A new address can reveal that this member is a duplicate. Commit that even though the login is refused.
    if first_organization.is_ok() || change == LinkChange::NewAddress {
        tx.commit().await?;
    }
    Ok(SignedIn {
        login: login.id,
        organization: invited_organization.unwrap_or(first_organization.map_err(Error::Conflict)?),
    })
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
    let mut affected = BTreeSet::from_iter(providers::organizations_with_rules(tx).await?);
    affected
        .extend(connections::for_issuer(tx, &provider.issuer).await?.iter().map(|connection| connection.organization));
    if change != LinkChange::None || !provider.domains.is_empty() {
        affected.extend(logins::memberships(tx, login).await?.into_iter().map(|(organization, ..)| organization));
    }
    for organization in &affected {
        organizations::lock(tx, *organization).await?;
    }
    Ok(affected)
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
    let affected = lock_organizations(tx, provider, login.id, change).await?;
    for &organization in &affected {
        let roster = &facts::roster(tx, organization).await?;
        let sync = MemberSync { tx, system, organization, provider, roster };
        sync_membership(sync, identity, login, change).await?;
        sync.confirm_on_login(identity, login).await?;
        lost_rights::end_sessions_and_access(tx, system, organization, Actor::System).await?;
    }
    scim::confirm_address(tx, system, identity, login).await?;

    let memberships = members::memberships(tx, login.id).await?;
    let Some(first) = memberships.first().map(|membership| membership.organization.id) else {
        return Ok(Err(explain_missing_membership(tx, provider, identity, login, &affected).await?));
    };
    for membership in memberships.iter().filter(|_| matches!(change, LinkChange::Linked { .. })) {
        let (actor, subject) = (Actor::member(membership.member), t!(subjects.member, name = membership.name));
        let detail = EventDetail::ProviderLinked { provider: provider.name.clone() };
        events::record_as(tx, system, membership.organization.id, actor, subject, detail).await?;
    }
    Ok(Ok(first))
}

async fn explain_missing_membership(
    tx: &Tx,
    provider: &Provider,
    identity: &Identity,
    login: &Login,
    organizations: &BTreeSet<OrganizationId>,
) -> Result<String, Error> {
    let email = if identity.email.is_empty() { &login.email } else { &identity.email };
    let mut is_known = !logins::memberships(tx, login.id).await?.is_empty();
    for &organization in organizations {
        let (roster, person) =
            (facts::roster(tx, organization).await?, duplicates::identify_login(tx, organization, login).await?);
        let own = providers::find_member(tx, organization, login.id).await?;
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
async fn refresh_linked_login(
    tx: &Tx,
    system: &System,
    provider: &Provider,
    identity: &Identity,
    existing: LinkedAccount,
) -> Result<(Login, LinkChange), Error> {
    let mut link = identity.link_to(existing.login, system.now());
    if link.email.is_empty() {
        link.email.clone_from(&existing.email);
    }
    let change = if link.email == existing.email { LinkChange::None } else { LinkChange::NewAddress };
    lock_organizations(tx, provider, existing.login, change).await?;
    providers::record_login(tx, &link).await?;
    let login = logins::find(tx, existing.login)
        .await?
        .ok_or_else(|| Error::internal("failed to find the login of a provider link"))?;
    Ok((login, change))
}

/// Links an unknown account to the login with its verified address, or to a new login.
async fn link_by_address(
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
                take_over_unverified_login(tx, system, provider, &login).await?;
            }
            (login, change)
        }
        None => {
            let login = Login {
                id: system.new_id(),
                email: email.to_owned(),
                name: display_name(identity),
                password_hash: String::new(),
            };
            lock_organizations(tx, provider, login.id, LinkChange::None).await?;
            logins::insert(tx, &login, now).await?;
            (login, LinkChange::None)
        }
    };
    // Refuse if the browser is logged in to another login. Both are probably one person, who would become two members.
    if let Some(holder) = holder.filter(|holder| *holder != login.id) {
        let own = logins::find(tx, holder).await?.ok_or(Error::Unauthenticated)?.email;
        return Err(Error::Conflict(t!(single_sign_on.logged_in_as_other, own, email)));
    }
    if providers::for_login(tx, login.id).await?.iter().any(|other| other.issuer == provider.issuer) {
        return Err(Error::Conflict(t!(single_sign_on.other_account_linked, provider = provider.name, email)));
    }
    providers::link(tx, &identity.link_to(login.id, now)).await?;
    logins::mark_verified(tx, login.id, now).await?;
    Ok((login, change))
}

/// Hands an unverified login over to the real owner of its address. Someone else might have created the login, so this
/// removes its password, second factors, linked accounts, sessions and one-time links.
///
/// Fails with [`Error::Conflict`] if the login has a usable password.
async fn take_over_unverified_login(tx: &Tx, system: &System, provider: &Provider, login: &Login) -> Result<(), Error> {
    if password::is_usable(system, login) {
        let (email, name) = (&login.email, &provider.name);
        let message = t!(single_sign_on.link_first, email, provider = name);
        return Err(Error::Conflict(message));
    }
    crate::slack::unlink_login(tx, system, login.id).await?;
    logins::set_password(tx, login, "").await?;
    factors::remove_all_on_takeover(tx, system, login.id).await?;
    providers::unlink_all(tx, login.id).await?;
    account_links::delete_for_login(tx, login.id).await?;
    sessions::delete_all_for_login(tx, login.id, None).await
}

/// Returns the user's name, or the part of the address before the `@` if the provider sent no valid name.
fn display_name(identity: &Identity) -> String {
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", &identity.name);
    if errors.is_empty() { name } else { identity.email.split('@').next().unwrap_or_default().to_owned() }
}

/// Adds the user to the organization if a rule allows it, and syncs the teams and org roles that their groups grant.
async fn sync_membership(
    sync: MemberSync<'_>,
    identity: &Identity,
    login: &Login,
    change: LinkChange,
) -> Result<(), Error> {
    let MemberSync { tx, organization, .. } = sync;
    let member = providers::find_member(tx, organization, login.id).await?;
    let previous = match change {
        LinkChange::Linked { taken_from: Some(previous) } => providers::find_member(tx, organization, previous).await?,
        _ => None,
    };
    let roster = &match member.filter(|_| change != LinkChange::None) {
        Some(member) => duplicates::merge(sync, member, previous).await?,
        None => sync.roster.clone(),
    };
    let sync = MemberSync { roster, ..sync };
    if scim::sync_on_login(sync, identity, login, member).await? {
        return Ok(());
    }
    if let Some(id) = member {
        let member = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
        return sync.sync_groups(member, member).await;
    }
    let person =
        ProviderIdentity { issuer: &identity.issuer, email: &identity.email, groups: identity.groups.as_ref() };
    let rules = sync.rules().await?;
    let roles = rules.roles_on_join(&person);
    if roles.is_empty() {
        return Ok(());
    }
    let identifiers = duplicates::identify_login(tx, organization, login).await?;
    if !duplicates::find(tx, organization, roster, identifiers).await?.is_empty() {
        return Ok(());
    }
    let new = sync.add_member(login, login.name.clone()).await?;
    let author = rules.author_on_join(&person).filter(|_| !sync.provider.vouches_for(&identity.email));
    sync.record_maker(new.id, &identity.email, author).await?;
    sync.sync_groups(&new, &Member { roles, ..new.clone() }).await
}
