//! SCIM provisioning: a provider adds, changes and deactivates an organization's users, and manages their groups.
//!
//! | item | purpose |
//! |---|---|
//! | [`connect()`], [`disconnect`] | create or revoke a provider's token, as an owner |
//! | [`authenticate`] | identify the calling provider |
//! | [`users`], [`groups`] | find, create, update, delete |
//!
//! The provider's data is stored as sent, and members are synced with it in the same transaction (`member.rs`). Changes
//! apply even if they make a policy impossible to satisfy: no one is there to confirm, and people who left must lose
//! access. The protocol is in `server/src/scim`.

mod connect;
pub mod groups;
mod member;
mod removal;
pub mod users;

pub use crate::store::identity::scim::{Lookup, Resource};
pub(super) use connect::connection_views;
pub use connect::{connect, disconnect};
pub(in crate::accounts) use member::link_invited_member;
pub(super) use member::{confirm_address, sync_on_login};
pub(super) use removal::deactivate_duplicate;

use super::Provider;
use super::groups::MemberSync;
use crate::directory::lost_rights;
use crate::store::Tx;
use crate::store::identity::scim::connections::{self, ScimConnection};
use crate::store::organization::{facts, organizations};
use crate::{Error, System, secret};
use chrono::TimeDelta;
use governance::Roster;
use governance::event::Actor;

/// Path of the SCIM API, relative to the server's base URL.
pub const PATH: &str = "/scim/v2";

/// Returns the SCIM base URL that providers call.
pub fn url(system: &System) -> String {
    format!("{}{PATH}", system.base_url())
}

/// A provider that has authenticated with an organization's SCIM token.
#[derive(Clone, Debug)]
pub struct Client {
    connection: ScimConnection,
    provider: Provider,
}

/// Identifies the provider that owns `token`. Fails with [`Error::Unauthenticated`] if the token is unknown or the
/// provider is no longer configured.
#[operation]
pub async fn authenticate(system: &System, token: &str) -> Result<Client, Error> {
    let found = connections::by_hash(&system.store.read().await?, &secret::fingerprint(token)).await?;
    let connection = found.ok_or(Error::Unauthenticated)?;
    let provider = system.provider(&connection.issuer).ok_or(Error::Unauthenticated)?.clone();
    if connection.last_used_at.is_none_or(|at| at + TimeDelta::minutes(1) <= system.now()) {
        let tx = system.store.write().await?;
        connections::update_last_used(&tx, connection.id, system.now()).await?;
        tx.commit().await?;
    }
    Ok(Client { connection, provider })
}

/// The write transaction of a SCIM request. Holds the organization's lock.
struct ScimTransaction<'a> {
    tx: Tx,
    system: &'a System,
    client: &'a Client,
    roster: Roster,
}

impl<'a> ScimTransaction<'a> {
    async fn begin(system: &'a System, client: &'a Client) -> Result<Self, Error> {
        let ScimConnection { organization, secret_hash, .. } = &client.connection;
        let tx = system.store.write_in(*organization).await?;
        organizations::lock(&tx, *organization).await?;
        connections::by_hash(&tx, secret_hash).await?.ok_or(Error::Unauthenticated)?;
        let roster = facts::roster(&tx, *organization).await?;
        Ok(Self { tx, system, client, roster })
    }

    fn member_sync(&self) -> MemberSync<'_> {
        let Self { tx, system, client: Client { connection, provider }, roster, .. } = self;
        MemberSync { tx, system, organization: connection.organization, provider, roster }
    }

    fn new_resource<T>(&self, attributes: T) -> Resource<T> {
        let now = self.system.now();
        Resource { id: self.system.new_id(), attributes, created_at: now, changed_at: now }
    }

    /// Ends the break-glass sessions and the access of members who can no longer have them, and commits.
    async fn commit(self) -> Result<(), Error> {
        lost_rights::end_sessions_and_access(&self.tx, self.system, self.client.connection.organization, Actor::System)
            .await?;
        self.tx.commit().await
    }
}
