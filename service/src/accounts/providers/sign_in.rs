//! Logging in with the account of a provider.
//!
//! An account is linked to a login once, by an address that the provider has verified, and known by its subject from then
//! on. The login's holder must have verified the address, too, or be logged in: else somebody could make a login for an address
//! that isn't theirs, and wait for its owner. Where there is no login, one is created if an organization lets the person join,
//! or if they have an invitation. Each time, the person's groups decide anew. All of it is one transaction: whoever is refused
//! leaves nothing behind.

use super::groups::MemberSync;
use super::{Provider, scim};
use crate::accounts::{SignedIn, factors, invitations, is_verified, password};
use crate::break_glass::ending;
use crate::store::logins::Login;
use crate::store::providers::Link;
use crate::store::scim::connections;
use crate::store::{Tx, account_links, events, facts, logins, members, organizations, providers, sessions};
use crate::{Error, System, input};
use governance::FieldErrors;
use governance::event::{Actor, Happening};
use governance::ids::LoginId;
use governance::people::Member;
use governance::single_sign_on::Described;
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

/// Logs in. With the secret of an invitation, the person joins its organization and enters it; otherwise they enter their
/// first one by name. `holder` is the login that is logged in already in the same browser, if one is.
///
/// # Errors
/// [`Error::NotFound`] for an unknown provider or invitation; [`Error::Conflict`], in words, where the address isn't verified
/// or not allowed, where it belongs to somebody else's account there or perhaps to somebody else's login here, and where no
/// organization has the person.
pub async fn sign_in(
    system: &System,
    mut identity: Identity,
    invitation: Option<&str>,
    holder: Option<LoginId>,
) -> Result<SignedIn, Error> {
    let provider = system.provider(&identity.issuer).ok_or(Error::NotFound(t!(errors.provider)))?;
    identity.email = identity.email.trim().to_lowercase();
    check(provider, &identity)?;
    sign_in_checked(system, provider, &identity, invitation, holder).await
}

/// Whether the provider says enough of the person, and lets them in.
fn check(provider: &Provider, Identity { email, is_verified, .. }: &Identity) -> Result<(), Error> {
    let name = &provider.name;
    if email.is_empty() {
        return Err(Error::Conflict(t!(single_sign_on.no_email, provider = name)));
    }
    if !input::is_email(email) || !is_verified {
        let says = t!(single_sign_on.email_unverified, provider = name, email);
        return Err(Error::Conflict(says));
    }
    let Some(domain) = provider.refused_domain(email) else { return Ok(()) };
    Err(Error::Conflict(t!(single_sign_on.domain_not_allowed, domain, provider = name)))
}

async fn sign_in_checked(
    system: &System,
    provider: &Provider,
    identity: &Identity,
    invitation: Option<&str>,
    holder: Option<LoginId>,
) -> Result<SignedIn, Error> {
    let tx = system.store.write().await?;
    let mut concerned = BTreeSet::from_iter(providers::organizations_with_rules(&tx).await?);
    concerned.extend(connections::of_issuer(&tx, &provider.issuer).await?.iter().map(|with| with.organization));
    let (login, is_linked_now) = login_of(&tx, system, provider, identity, holder).await?;
    let entered = match invitation {
        Some(secret) => Some(invitations::accept_with_provider(&tx, system, secret, &login).await?),
        None => None,
    };
    for organization in concerned {
        organizations::lock(&tx, organization).await?;
        let roster = &facts::roster(&tx, organization).await?;
        bring_up_to_date(MemberSync { tx: &tx, system, organization, provider, roster }, identity, &login).await?;
        ending::end_lost_sessions(&tx, system, organization, Actor::System).await?;
    }

    scim::confirm_address(&tx, system, identity, &login).await?;

    let mut memberships = members::memberships(&tx, login.id).await?;
    let Some(first) = memberships.first().map(|held| held.organization.id) else {
        let email = &identity.email;
        let says = if logins::members(&tx, login.id).await?.is_empty() {
            t!(single_sign_on.not_invited, email)
        } else {
            t!(single_sign_on.not_active, email)
        };
        return Err(Error::Conflict(says));
    };
    // Whoever writes to several organizations locks them in the same order.
    memberships.sort_by_key(|held| held.organization.id);
    for held in memberships.iter().filter(|_| is_linked_now) {
        let (actor, subject) = (Actor::member(held.member), t!(subjects.member, name = held.name));
        let happening = Happening::ProviderLinked { provider: provider.name.clone() };
        events::tell_of(&tx, system, held.organization.id, actor, subject, happening).await?;
    }
    tx.commit().await?;
    Ok(SignedIn { login: login.id, organization: entered.unwrap_or(first) })
}

/// The login to which the account belongs, and whether it was there before and is linked just now.
async fn login_of(
    tx: &Tx,
    system: &System,
    provider: &Provider,
    identity: &Identity,
    holder: Option<LoginId>,
) -> Result<(Login, bool), Error> {
    let (now, email) = (system.now(), identity.email.as_str());
    let link = |login| Link {
        issuer: provider.issuer.clone(),
        subject: identity.subject.clone(),
        login,
        email: email.to_owned(),
        groups: identity.groups.clone(),
        linked_at: now,
        used_at: now,
    };
    if let Some(known) = providers::by_subject(tx, &provider.issuer, &identity.subject).await? {
        providers::used(tx, &link(known.login)).await?;
        let login = logins::find(tx, known.login).await?.ok_or_else(|| Error::internal("a link without a login"))?;
        return Ok((login, false));
    }
    let found = logins::by_email(tx, email).await?;
    let is_known = found.is_some();
    let login = match found {
        Some(login) => {
            if holder != Some(login.id) && !is_verified(tx, login.id).await? {
                claim(tx, system, provider, &login).await?;
            }
            login
        }
        None => {
            let login = Login {
                id: system.new_id(),
                email: email.to_owned(),
                name: name_of(identity),
                password_hash: String::new(),
            };
            logins::insert(tx, &login, now).await?;
            login
        }
    };
    if providers::of_login(tx, login.id).await?.iter().any(|other| other.issuer == provider.issuer) {
        let name = &provider.name;
        let says = t!(single_sign_on.other_account_linked, provider = name, email);
        return Err(Error::Conflict(says));
    }
    providers::link(tx, &link(login.id)).await?;
    // The provider vouches for it.
    logins::verify(tx, login.id, now).await?;
    Ok((login, is_known))
}

/// Gives a login to the owner of its address, who never showed that it's theirs. Whoever has its password could be somebody else,
/// so that must not work, nor their second factors, and what they have open ends: sessions, and links with which they could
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
async fn bring_up_to_date(sync: MemberSync<'_>, identity: &Identity, login: &Login) -> Result<(), Error> {
    let member = providers::member(sync.tx, sync.organization, login.id).await?;
    if scim::at_login(sync, identity, login, member).await? {
        return Ok(());
    }
    if let Some(id) = member {
        let member = sync.roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
        return sync.follow_groups(member, member).await;
    }
    let person = Described { issuer: &identity.issuer, email: &identity.email, groups: identity.groups.as_ref() };
    let roles = sync.rules().await?.joins_with(&person);
    if roles.is_empty() {
        return Ok(());
    }
    let new = sync.enrol(login, login.name.clone()).await?;
    sync.follow_groups(&new, &Member { roles, ..new.clone() }).await
}
