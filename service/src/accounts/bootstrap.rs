//! Runs the initial setup from the configuration, without a browser.

use super::provisioning::{add_member, create_organization};
use crate::accounts::{password, setup};
use crate::store::audit::events;
use crate::store::identity::logins;
use crate::store::identity::logins::Login;
use crate::store::organization::organizations;
use crate::{Error, System, input, tokens};
use governance::FieldErrors;
use governance::event::{Actor, EventDetail};
use governance::timing::zone::Tz;
use secrecy::{ExposeSecret, SecretString};

/// The configured first organization and its owner.
#[derive(Clone, Debug)]
pub struct Bootstrap {
    pub organization: String,
    /// The owner's email address. The part before the `@` becomes the owner's name.
    pub email: String,
    /// The owner's password, which is required unless passwords are turned off.
    pub password: Option<SecretString>,
    /// A secret to register as the owner's API token, with all scopes: `csn_…`, or any 20 or more characters.
    pub token: Option<SecretString>,
}

/// Creates the organization, its owner and the token, and returns `true`. If an organization already exists, returns
/// `false` without validating anything.
#[operation]
pub async fn bootstrap(system: &System, config: Bootstrap) -> Result<bool, Error> {
    if !setup::needed(system).await? {
        return Ok(false);
    }
    match create(system, config).await {
        // Another process that started at the same time won the race.
        Err(Error::Conflict(_)) if !setup::needed(system).await? => Ok(false),
        other => other,
    }
}

async fn create(system: &System, config: Bootstrap) -> Result<bool, Error> {
    let mut errors = FieldErrors::default();
    let organization = input::name(&mut errors, "organization", &config.organization);
    let email = input::email(&mut errors, "email", &config.email);
    let password = config.password.unwrap_or_default();
    if system.has_passwords() {
        password::validate(&mut errors, "password", &password, &email);
    }
    if config.token.as_ref().is_some_and(|token| !tokens::is_valid_secret(token.expose_secret())) {
        errors.add("token", t!(accounts.bootstrap_token_length));
    }
    errors.or(())?;
    let password_hash = password::initial_hash(system, &password).await?;

    let tx = system.store.write().await?;
    if organizations::has_any(&tx).await? {
        return Ok(false);
    }
    let created = create_organization(&tx, system, &organization, Tz::UTC).await?;
    let name = email.split('@').next().unwrap_or_default().to_owned();
    let login = Login { id: system.new_id(), email, name, password_hash };
    logins::insert(&tx, &login, system.now()).await?;
    let owner = add_member(&tx, system, created.id, &login, &login.name, [created.owner_role], []).await?;
    let subject = t!(subjects.organization, name = organization);
    let actor = Actor::member(owner);
    events::record_as(&tx, system, created.id, actor, subject, EventDetail::OrganizationCreated).await?;
    if let Some(token) = config.token {
        tokens::bootstrap(&tx, system, created.id, owner, token.expose_secret()).await?;
    }
    tx.commit().await?;
    Ok(true)
}
