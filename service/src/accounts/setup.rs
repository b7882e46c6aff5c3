//! Creates the first organization and its owner, through a one-time link that the server prints.

use super::SignedIn;
use super::provisioning::{add_member, create_organization};
use crate::accounts::password;
use crate::store::audit::events;
use crate::store::identity::logins::Login;
use crate::store::identity::{logins, setup_links};
use crate::store::organization::organizations;
use crate::{Error, System, input, secret};
use chrono::TimeDelta;
use governance::FieldErrors;
use governance::event::{Actor, EventDetail};
use governance::wire::accounts::SetupBody;
use secrecy::SecretString;

const SETUP_LINK_TTL: TimeDelta = TimeDelta::minutes(30);

/// Returns whether setup is still needed, because no organization exists.
#[operation]
pub async fn needed(system: &System) -> Result<bool, Error> {
    Ok(!organizations::has_any(&system.store.read().await?).await?)
}

/// Creates a setup link, replacing all older ones. Fails with [`Error::Conflict`] if an organization already exists.
#[operation]
pub async fn link(system: &System) -> Result<String, Error> {
    let secret = secret::random();
    let now = system.now();
    let tx = system.store.write().await?;
    if organizations::has_any(&tx).await? {
        return Err(Error::Conflict(t!(accounts.already_set_up).to_owned()));
    }
    setup_links::replace(&tx, &secret::fingerprint(&secret), now, now + SETUP_LINK_TTL).await?;
    tx.commit().await?;
    Ok(format!("{}/setup/{secret}", system.base_url()))
}

/// Fails with [`Error::NotFound`] if the setup link with this secret is unknown or no longer valid.
#[operation]
pub async fn check(system: &System, secret: &str) -> Result<(), Error> {
    let tx = system.store.read().await?;
    let open = setup_links::is_usable(&tx, &secret::fingerprint(secret), system.now()).await?;
    if open && !organizations::has_any(&tx).await? { Ok(()) } else { Err(link_not_found()) }
}

/// Creates the organization, its built-in roles and its owner, and consumes the setup link.
#[operation]
pub async fn complete(system: &System, secret: &str, body: SetupBody) -> Result<SignedIn, Error> {
    check(system, secret).await?;
    let mut errors = FieldErrors::default();
    let organization = input::name(&mut errors, "organization", &body.organization);
    let name = input::name(&mut errors, "name", &body.name);
    let email = input::email(&mut errors, "email", &body.email);
    let password = SecretString::from(body.password);
    if system.has_passwords() {
        password::validate(&mut errors, "password", &password, &email);
    }
    let zone = input::zone(&mut errors, "timezone", body.timezone.as_deref().unwrap_or_default());
    errors.or(())?;
    let password_hash = password::initial_hash(system, &password).await?;

    let tx = system.store.write().await?;
    if !setup_links::consume(&tx, &secret::fingerprint(secret), system.now()).await?
        || organizations::has_any(&tx).await?
    {
        return Err(link_not_found());
    }
    let created = create_organization(&tx, system, &organization, zone).await?;
    let login = Login { id: system.new_id(), email, name, password_hash };
    logins::insert(&tx, &login, system.now()).await?;
    let owner = add_member(&tx, system, created.id, &login, &login.name, [created.owner_role], []).await?;
    let subject = t!(subjects.organization, name = organization);
    events::record_as(&tx, system, created.id, Actor::member(owner), subject, EventDetail::OrganizationCreated).await?;
    tx.commit().await?;
    Ok(SignedIn { login: login.id, organization: created.id })
}

fn link_not_found() -> Error {
    Error::NotFound(t!(errors.setup_link))
}
