//! Server functions for the Slack app and for members' links to it.

use governance::event::NotificationKind;
use governance::ids::MemberId;
use leptos::prelude::*;
use messages::slack_app::SlackTransport;
use service::slack::{self, ConnectBody};

use crate::session::{caller, system, visit};
use crate::{AppError, form};

const SETTINGS_URL: &str = "/settings/slack";
const ACCOUNT_URL: &str = "/account#slack";

/// The fields are named as secrets, so that a refused form doesn't keep them in the session.
#[server(endpoint = "slack/connect")]
pub async fn connect_slack(
    transport: SlackTransport,
    #[server(default)]
    #[server(rename = "botSecret")]
    bot_secret: String,
    #[server(default)]
    #[server(rename = "appSecret")]
    app_secret: String,
) -> Result<(), AppError> {
    let body = ConnectBody { transport, bot_token: bot_secret.into(), secret: app_secret.into() };
    slack::connect(&system()?, &caller().await?, &body).await?;
    form::redirect_with_notice(SETTINGS_URL, t!(slack.connected));
    Ok(())
}

#[server(endpoint = "slack/disconnect")]
pub async fn disconnect_slack() -> Result<(), AppError> {
    slack::disconnect(&system()?, &caller().await?).await?;
    form::redirect_with_notice(SETTINGS_URL, t!(slack.disconnected));
    Ok(())
}

#[server(endpoint = "slack/test")]
pub async fn test_slack() -> Result<(), AppError> {
    slack::test(&system()?, &caller().await?).await?;
    form::redirect_with_notice(SETTINGS_URL, t!(slack.test_queued));
    Ok(())
}

#[server(endpoint = "slack/look-up")]
pub async fn look_up_slack_users() -> Result<(), AppError> {
    slack::look_up_members(&system()?, &caller().await?).await?;
    form::redirect_with_notice(SETTINGS_URL, t!(slack.lookups_queued));
    Ok(())
}

#[server(endpoint = "slack/send-link")]
pub async fn send_slack_link(#[server(default)] address: String) -> Result<(), AppError> {
    slack::send_link(&system()?, &caller().await?, &address).await?;
    form::redirect_with_notice(ACCOUNT_URL, t!(slack.link_queued));
    Ok(())
}

#[server(endpoint = "slack/confirm-link")]
pub async fn confirm_slack_link(secret: String) -> Result<(), AppError> {
    slack::confirm_link(&system()?, &caller().await?, &secret, visit()?.proof().await?).await?;
    form::redirect_with_notice(ACCOUNT_URL, t!(slack.linked));
    Ok(())
}

/// `settings` is true on the admins' page, to return there.
#[server(endpoint = "slack/unlink")]
pub async fn unlink_slack(id: MemberId, #[server(default)] settings: bool) -> Result<(), AppError> {
    slack::unlink(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice(if settings { SETTINGS_URL } else { ACCOUNT_URL }, t!(slack.unlinked));
    Ok(())
}

#[server(endpoint = "slack/kinds")]
pub async fn set_slack_kinds(
    #[server(default)]
    #[server(rename = "inSlack")]
    kinds: Vec<NotificationKind>,
) -> Result<(), AppError> {
    slack::set_kinds(&system()?, &caller().await?, &kinds).await?;
    form::redirect_with_notice(ACCOUNT_URL, t!(slack.kinds_saved));
    Ok(())
}
