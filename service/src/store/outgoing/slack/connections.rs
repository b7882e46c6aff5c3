//! Slack connections, and the lease on their sockets.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{slack_connections as rows, slack_states as states};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::ids::OrganizationId;
use messages::slack_app::SlackTransport;
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, Condition, EntityTrait, IntoActiveModel, QueryFilter};
use secrecy::{ExposeSecret, SecretString};
use states::Column as S;
use uuid::Uuid;

/// An app's bot user in its workspace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SlackBot {
    pub team_id: String,
    pub team_name: String,
    pub user_id: String,
}

impl SlackBot {
    pub fn is_same_as(&self, other: &Self) -> bool {
        (&self.team_id, &self.user_id) == (&other.team_id, &other.user_id)
    }
}

#[derive(Clone, Debug)]
pub struct SlackConnection {
    pub organization: OrganizationId,
    /// Changes with each save.
    pub revision: Uuid,
    pub bot: SlackBot,
    pub bot_token: SecretString,
    pub transport: SlackTransport,
    /// The app-level token for Socket Mode, or the signing secret for HTTP.
    pub secret: SecretString,
}

/// The socket's state, as the process that holds it reports it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SocketState {
    Connecting,
    /// `sockets` counts all open sockets of the app, also those of other servers.
    Connected {
        since: Timestamp,
        sockets: u32,
    },
    /// Holds the reason, as a sentence without a full stop.
    Failed(String),
}

fn from_row(tx: &Tx, row: rows::Model) -> Result<SlackConnection, Error> {
    Ok(SlackConnection {
        organization: OrganizationId(row.organization_id),
        revision: row.revision,
        bot: SlackBot { team_id: row.team_id, team_name: row.team_name, user_id: row.bot_user_id },
        bot_token: tx.open(&row.bot_token)?.into(),
        transport: json::parse_variant(&row.transport)?,
        secret: tx.open(&row.secret)?.into(),
    })
}

pub async fn find(tx: &Tx, organization: OrganizationId) -> Result<Option<SlackConnection>, Error> {
    rows::Entity::find_by_id(organization.0).one(&**tx).await?.map(|row| from_row(tx, row)).transpose()
}

/// Returns the connections of all organizations.
pub async fn list(tx: &Tx) -> Result<Vec<SlackConnection>, Error> {
    rows::Entity::find().all(&**tx).await?.into_iter().map(|row| from_row(tx, row)).collect()
}

/// Inserts or replaces a connection, and resets its state.
pub async fn save(tx: &Tx, connection: &SlackConnection) -> Result<(), Error> {
    let organization_id = connection.organization.0;
    rows::Entity::delete_by_id(organization_id).exec(&**tx).await?;
    states::Entity::delete_by_id(organization_id).exec(&**tx).await?;
    let row = rows::Model {
        organization_id,
        revision: connection.revision,
        team_id: connection.bot.team_id.clone(),
        team_name: connection.bot.team_name.clone(),
        bot_user_id: connection.bot.user_id.clone(),
        bot_token: tx.seal(connection.bot_token.expose_secret())?,
        transport: connection.transport.into_str().to_owned(),
        secret: tx.seal(connection.secret.expose_secret())?,
    };
    rows::Entity::insert(row.into_active_model().reset_all()).exec_without_returning(&**tx).await?;
    let state = states::Model { organization_id, ..states::Model::default() };
    states::Entity::insert(state.into_active_model().reset_all()).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Returns the socket's state, or `None` if no process holds it. Also returns the time of the last click.
pub async fn state(
    tx: &Tx,
    organization: OrganizationId,
    now: Timestamp,
) -> Result<(Option<SocketState>, Option<Timestamp>), Error> {
    let row = states::Entity::find_by_id(organization.0).one(&**tx).await?.unwrap_or_default();
    let socket = match (row.socket_since, row.socket_error) {
        (Some(since), _) => SocketState::Connected { since, sockets: u32::try_from(row.sockets).or_internal()? },
        (None, Some(reason)) => SocketState::Failed(reason),
        (None, None) => SocketState::Connecting,
    };
    Ok((row.leased_until.is_some_and(|until| until > now).then_some(socket), row.last_click_at))
}

/// Leases the socket to `holder` until `until`, and stores its state. Returns `false` if another process holds it.
pub async fn lease_socket(
    tx: &Tx,
    organization: OrganizationId,
    holder: Uuid,
    state: &SocketState,
    now: Timestamp,
    until: Timestamp,
) -> Result<bool, Error> {
    let (since, sockets, error) = match state {
        SocketState::Connecting => (None, 0, None),
        SocketState::Connected { since, sockets } => (Some(*since), i32::try_from(*sockets).unwrap_or(i32::MAX), None),
        SocketState::Failed(reason) => (None, 0, Some(reason.clone())),
    };
    let is_free = Condition::any().add(S::Holder.eq(holder)).add(S::Holder.is_null()).add(S::LeasedUntil.lte(now));
    let update = states::Entity::update_many()
        .col_expr(S::Holder, Expr::value(holder))
        .col_expr(S::LeasedUntil, Expr::value(until))
        .col_expr(S::SocketSince, Expr::value(since))
        .col_expr(S::Sockets, Expr::value(sockets))
        .col_expr(S::SocketError, Expr::value(error))
        .filter(S::OrganizationId.eq(organization.0))
        .filter(is_free);
    Ok(update.exec(&**tx).await?.rows_affected == 1)
}

pub async fn record_click(tx: &Tx, organization: OrganizationId, now: Timestamp) -> Result<(), Error> {
    let update = states::Entity::update_many().col_expr(S::LastClickAt, Expr::value(now));
    update.filter(S::OrganizationId.eq(organization.0)).exec(&**tx).await?;
    Ok(())
}
