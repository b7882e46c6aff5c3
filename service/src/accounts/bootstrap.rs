//! Runs the initial setup from the configuration, without a browser.

use super::founding::{enrol, found};
use crate::accounts::{password, setup};
use crate::store::logins::Login;
use crate::store::{events, logins, organizations};
use crate::{Error, System, input, tokens};
use governance::FieldErrors;
use governance::event::{Actor, Happening};
use governance::zone::Tz;
use secrecy::{ExposeSecret, SecretString};

/// The configured first organization and its owner.
#[derive(Clone, Debug)]
pub struct Bootstrap {
    /// The organization's name.
    pub organization: String,
    /// The owner's email address. The part before the `@` becomes the owner's name.
    pub email: String,
    /// The owner's password, which is required unless passwords are turned off.
    pub password: Option<SecretString>,
    /// A secret to register as the owner's API token, with all scopes: `csn_…`, or any 20 or more characters.
    pub token: Option<SecretString>,
}

/// Creates the organization, its owner and the token. Returns `false`, without validating anything, if an organization
/// already exists.
#[tracing::instrument(skip_all)]
pub async fn bootstrap(system: &System, wanted: Bootstrap) -> Result<bool, Error> {
    if !setup::needed(system).await? {
        return Ok(false);
    }
    match create(system, wanted).await {
        // Another process that started at the same time won the race.
        Err(Error::Conflict(_)) if !setup::needed(system).await? => Ok(false),
        other => other,
    }
}

async fn create(system: &System, wanted: Bootstrap) -> Result<bool, Error> {
    let mut errors = FieldErrors::default();
    let organization = input::name(&mut errors, "organization", &wanted.organization);
    let email = input::email(&mut errors, "email", &wanted.email);
    let password = wanted.password.unwrap_or_default();
    if system.has_passwords() {
        password::check(&mut errors, "password", &password, &email);
    }
    if wanted.token.as_ref().is_some_and(|token| !tokens::acceptable(token.expose_secret())) {
        errors.add("token", t!(accounts.bootstrap_token_length));
    }
    errors.or(())?;
    let password_hash = password::first(system, &password).await?;

    let tx = system.store.write().await?;
    if organizations::any(&tx).await? {
        return Ok(false);
    }
    let founded = found(&tx, system, &organization, Tz::UTC).await?;
    let name = email.split('@').next().unwrap_or_default().to_owned();
    let login = Login { id: system.new_id(), email, name, password_hash };
    logins::insert(&tx, &login, system.now()).await?;
    let owner = enrol(&tx, system, founded.id, &login, &login.name, [founded.owner], []).await?;
    let subject = t!(subjects.organization, name = organization);
    let actor = Actor::member(owner);
    events::tell_of(&tx, system, founded.id, actor, subject, Happening::OrganizationCreated).await?;
    if let Some(token) = wanted.token {
        tokens::bootstrap(&tx, system, founded.id, owner, token.expose_secret()).await?;
    }
    tx.commit().await?;
    Ok(true)
}
