//! Connects a Slack app, or replaces its tokens.

use super::overview::queue_lookups;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::organization::organizations;
use crate::store::outgoing::slack::connections::{self, SlackBot, SlackConnection};
use crate::store::outgoing::slack::{self as store, queue, users};
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::{FieldErrors, Permission};
use messages::slack_app::{BOT_SCOPES, SlackError, SlackTransport};
use secrecy::{ExposeSecret, SecretString};

const MAX_SECRET_CHARS: usize = 500;

/// Asks Slack about tokens before they're saved.
#[async_trait::async_trait]
pub trait SlackTokenCheck: std::fmt::Debug + Send + Sync {
    /// Returns the token's bot, and its scopes if Slack names them.
    async fn identify_bot(&self, token: &SecretString) -> Result<(SlackBot, Option<Vec<String>>), SlackError>;

    /// Checks that an app-level token can open a socket. Returns `false` if it's known to belong to another app.
    async fn check_app_token(&self, token: &SecretString, bot_token: &SecretString) -> Result<bool, SlackError>;
}

#[derive(Clone, Debug)]
pub struct ConnectBody {
    pub transport: SlackTransport,
    /// The bot token. Errors name it `botSecret`.
    pub bot_token: SecretString,
    /// The app-level token for Socket Mode, or the signing secret for HTTP. Errors name it `appSecret`.
    pub secret: SecretString,
}

/// Checks the tokens with Slack and saves them. Needs `organization.manage`.
///
/// Members must link again after a change of the app, and after a new signing secret. Someone who picks that secret can
/// sign clicks, so earlier links must not count then.
#[operation]
pub async fn connect(system: &System, caller: &Caller, body: &ConnectBody) -> Result<(), Error> {
    caller.require_in_person(t!(slack.use_slack))?;
    system.store.read().await?.authorize(caller, Permission::OrganizationManage).await?;
    let connection = check(system, caller, body).await?;

    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let (own, others): (Vec<_>, Vec<_>) =
        connections::list(&tx).await?.into_iter().partition(|one| one.organization == caller.organization);
    if others.iter().any(|other| other.bot.is_same_as(&connection.bot)) {
        return Err(Error::field("botSecret", t!(slack.app_in_use)));
    }
    match own.first() {
        Some(before) if !before.bot.is_same_as(&connection.bot) => store::delete_all(&tx, caller.organization).await?,
        Some(before)
            if body.transport == SlackTransport::Http
                && before.secret.expose_secret() != connection.secret.expose_secret() =>
        {
            unlink_all(&tx, system, caller).await?;
        }
        _ => {}
    }
    connections::save(&tx, &connection).await?;
    queue_lookups(&tx, system, caller.organization).await?;
    record_change(&tx, system, caller, describe_change(own.first(), &connection)).await?;
    tx.commit().await
}

/// Says of a secret only that it changed.
fn describe_change(before: Option<&SlackConnection>, after: &SlackConnection) -> String {
    let transport = |connection: &SlackConnection| match connection.transport {
        SlackTransport::Socket => t!(slack.by_socket),
        SlackTransport::Http => t!(slack.by_http),
    };
    let mut changes = vec![t!(slack.connected, workspace = after.bot.team_name, transport = transport(after))];
    let Some(before) = before else { return changes.swap_remove(0) };

    if !before.bot.is_same_as(&after.bot) {
        changes.push(t!(slack.replaced_app, workspace = before.bot.team_name));
    }
    if before.transport != after.transport {
        changes.push(t!(slack.changed_transport, before = transport(before), after = transport(after)));
    }
    if before.bot_token.expose_secret() != after.bot_token.expose_secret() {
        changes.push(t!(slack.changed_bot_token).to_owned());
    }
    if before.secret.expose_secret() != after.secret.expose_secret() {
        changes.push(t!(slack.changed_secret).to_owned());
    }
    changes.join("; ")
}

pub(super) async fn record_change(tx: &Tx, system: &System, caller: &Caller, change: String) -> Result<(), Error> {
    let subject = t!(subjects.organization, name = organizations::reference(tx, caller.organization).await?.name);
    events::record(tx, system, caller, subject, EventDetail::OrganizationChanged { change }).await
}

async fn unlink_all(tx: &Tx, system: &System, caller: &Caller) -> Result<(), Error> {
    for (member, account) in users::list(tx, caller.organization).await? {
        if account.linked_at.is_some() {
            users::save(tx, caller.organization, member, account.without_user()).await?;
            queue::updates_of_member(tx, member, system.now()).await?;
        }
    }
    Ok(())
}

async fn check(system: &System, caller: &Caller, body: &ConnectBody) -> Result<SlackConnection, Error> {
    let mut errors = FieldErrors::default();
    let is_bot_token = |text: &str| text.starts_with("xoxb-");
    let rotates = body.bot_token.expose_secret().contains("xoxe.");
    let advice = if rotates { t!(slack.rotating_token) } else { t!(slack.not_a_bot_token) };
    let bot_token = parse_secret(&mut errors, "botSecret", &body.bot_token, is_bot_token, advice);
    let (is_valid, message): (fn(&str) -> bool, _) = match body.transport {
        SlackTransport::Socket => (|text| text.starts_with("xapp-"), t!(slack.not_an_app_token)),
        SlackTransport::Http => (
            |text| text.len() >= 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit()),
            t!(slack.not_a_signing_secret),
        ),
    };
    let secret = parse_secret(&mut errors, "appSecret", &body.secret, is_valid, message);
    errors.or(())?;

    let slack = system.slack().ok_or_else(|| Error::internal("no client for Slack is set"))?;
    let (bot, scopes) = slack.identify_bot(&bot_token).await.map_err(|error| token_error("botSecret", &error))?;
    let lacks = |scope: &&str| scopes.as_ref().is_some_and(|scopes| !scopes.iter().any(|granted| granted == scope));
    let missing: Vec<_> = BOT_SCOPES.into_iter().filter(lacks).collect();
    if !missing.is_empty() {
        return Err(Error::field("botSecret", t!(slack.scopes_missing, scopes = missing.join(", "))));
    }
    if body.transport == SlackTransport::Socket
        && !slack.check_app_token(&secret, &bot_token).await.map_err(|error| token_error("appSecret", &error))?
    {
        return Err(Error::field("appSecret", t!(slack.other_app)));
    }
    let (organization, revision, transport) = (caller.organization, system.new_id(), body.transport);
    Ok(SlackConnection { organization, revision, bot, bot_token, transport, secret })
}

fn parse_secret(
    errors: &mut FieldErrors,
    field: &str,
    text: &SecretString,
    is_valid: impl Fn(&str) -> bool,
    message: &str,
) -> SecretString {
    // Copying a token can add invisible characters around it.
    let text = text.expose_secret().trim_matches(|character: char| !character.is_ascii_graphic());
    if text.is_empty() {
        errors.add(field, t!(errors.required));
    } else if !is_valid(text) || text.len() > MAX_SECRET_CHARS || !text.bytes().all(|byte| byte.is_ascii_graphic()) {
        errors.add(field, message);
    }
    text.into()
}

fn token_error(field: &str, error: &SlackError) -> Error {
    match error {
        SlackError::Refused(code) if code == "missing_scope" => Error::field(field, t!(slack.app_scope_missing)),
        SlackError::Refused(code) => Error::field(field, t!(slack.token_refused, code)),
        other => Error::Conflict(t!(slack.check_failed, reason = other)),
    }
}
