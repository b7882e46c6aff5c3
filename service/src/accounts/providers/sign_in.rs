//! Logging in with the account of a provider.
//!
//! An account is linked to a login once, and known by its subject from then on. Here it's linked by an address that the provider
//! has verified. The login's holder must have verified the address, too, or be logged in: else someone could make a login for an
//! address that isn't theirs, and wait for its owner. Where there is no login, one is created if an organization lets the person
//! join, or if they have an invitation. Each time, the person's groups decide anew. All of it is one transaction, so a refused
//! login leaves nothing behind but the new address of a known account.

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

/// What a provider says of a person who logged in there. Its signature was checked.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Identity {
    /// The provider.
    pub issuer: String,
    /// What it calls the account.
    pub subject: String,
    pub email: String,
    /// Whether the address is known to be theirs.
    pub is_verified: bool,
    pub name: String,
    /// `None` where the provider sends none.
    pub groups: Option<BTreeSet<String>>,
}

impl Identity {
    /// Returns the provider, and the identity with an address that is verified or empty. An unverified one proves nothing.
    ///
    /// # Errors
    /// [`Error::NotFound`] for an unknown provider, [`Error::Conflict`] for an address outside its domains.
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

/// Logs in. With the secret of an invitation, the person joins its organization and enters it; otherwise they enter their
/// first one by name. `holder` is the login that is logged in already in the same browser, if one is. Then an unknown account
/// must have its address.
///
/// # Errors
/// [`Error::NotFound`] for an unknown provider or invitation; [`Error::Conflict`], in words, where the address of an unknown
/// account isn't verified, where it isn't allowed, where it belongs to another account there or perhaps to another login here,
/// and where no organization has the person.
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
    // A new address can show that this member is a duplicate. That holds even though they can't log in now.
    if first.is_ok() || change == LinkChange::NewAddress {
        tx.commit().await?;
    }
    Ok(SignedIn { login: login.id, organization: entered.unwrap_or(first.map_err(Error::Conflict)?) })
}

/// The change that a login with a provider brought to its link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LinkChange {
    None,
    NewAddress,
    /// The account is linked to a login that existed before.
    Linked {
        /// The login that had the account until now.
        taken_from: Option<LoginId>,
    },
}

/// Locks the organizations that a login with this provider can change, in the order of their ids, and returns them. Call it before
/// the first write, as all writers lock organizations first.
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

/// Applies what the provider said to the login's members. Returns their first organization by name, or why they are an active
/// member of none.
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

/// Returns the login of an account that is linked, and stores what the provider says of it now.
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
    let login = logins::find(tx, known.login).await?.ok_or_else(|| Error::internal("a link without a login"))?;
    Ok((login, change))
}

/// Links an unknown account to the login with its verified address, or to a new one.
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
    // Both are most likely the same person, who would be two members afterwards.
    if let Some(holder) = holder.filter(|holder| *holder != login.id) {
        let own = logins::find(tx, holder).await?.ok_or(Error::Unauthenticated)?.email;
        return Err(Error::Conflict(t!(single_sign_on.logged_in_as_other, own, email)));
    }
    if providers::of_login(tx, login.id).await?.iter().any(|other| other.issuer == provider.issuer) {
        return Err(Error::Conflict(t!(single_sign_on.other_account_linked, provider = provider.name, email)));
    }
    providers::link(tx, &identity.link_to(login.id, now)).await?;
    // The provider vouches for it.
    logins::verify(tx, login.id, now).await?;
    Ok((login, change))
}

/// Gives a login to the owner of its address, who never showed that it's theirs. Whoever has its password could be somebody else,
/// so that must not work, nor their second factors and linked accounts, and what they have open ends: sessions, and links with which they could
/// choose a password.
///
/// # Errors
/// [`Error::Conflict`] where the password works.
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

/// The person's name, or what stands before the `@` where the provider sends none that can be one here.
fn name_of(identity: &Identity) -> String {
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", &identity.name);
    if errors.is_empty() { name } else { identity.email.split('@').next().unwrap_or_default().to_owned() }
}

/// Lets the person join the organization if they can, and gives them the teams and org roles of their groups.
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
