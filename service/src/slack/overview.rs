//! The state of the connection, and which members it reaches.

use super::{SocketState, begin_write};
use crate::store::Tx;
use crate::store::organization::{facts, members};
use crate::store::outgoing::slack::users::{self, SlackAccount};
use crate::store::outgoing::slack::{connections, messages as stored_messages, queue};
use crate::{Caller, Error, System};
use chrono::TimeDelta;
use governance::ids::{MemberId, OrganizationId};
use governance::{Permission, Timestamp};
use messages::slack_app::{SlackTransport, Unreachable};

/// The time for which a message that was given up is shown.
const FAILURE_TTL: TimeDelta = TimeDelta::days(1);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SlackOverview {
    pub workspace: String,
    pub transport: SlackTransport,
    /// `None` if no process holds the socket.
    pub socket: Option<SocketState>,
    pub last_click_at: Option<Timestamp>,
    /// The number of messages and updates that aren't sent yet.
    pub waiting: u64,
    /// The recipient and the error of the newest message that failed.
    pub last_failure: Option<(String, String)>,
    /// The active members, by name.
    pub members: Vec<MemberReach>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberReach {
    pub id: MemberId,
    pub name: String,
    pub email: String,
    pub reach: Reach,
}

/// Whether a member gets direct messages. Only linked members can decide.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reach {
    /// `problem` is set if the linked user can no longer be reached.
    Linked {
        user: String,
        since: Timestamp,
        problem: Option<Unreachable>,
    },
    /// A Slack user has the member's address.
    Found,
    /// The address hasn't been looked up yet.
    Unchecked,
    /// The address isn't verified, so it isn't looked up.
    Unverified,
    Unreachable(Unreachable),
}

impl Reach {
    pub(super) fn new(account: &SlackAccount, verified_address: Option<&String>) -> Self {
        match (&account.user, account.linked_at, verified_address) {
            (Some(user), Some(since), _) => Self::Linked { user: user.name.clone(), since, problem: account.problem },
            (.., None) => Self::Unverified,
            _ if account.email.as_ref() != verified_address => Self::Unchecked,
            _ => account.problem.map_or(Self::Found, Self::Unreachable),
        }
    }
}

/// Returns `None` if no app is connected. Needs `organization.manage`.
#[operation]
pub async fn overview(system: &System, caller: &Caller) -> Result<Option<SlackOverview>, Error> {
    let (tx, organization, now) = (system.store.read().await?, caller.organization, system.now());
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let Some(connection) = connections::find(&tx, organization).await? else { return Ok(None) };
    let (socket, last_click_at) = connections::state(&tx, organization, now).await?;
    let (waiting, failed) = stored_messages::backlog(&tx, organization, now - FAILURE_TTL).await?;
    let roster = facts::roster(&tx, organization).await?;
    Ok(Some(SlackOverview {
        workspace: connection.bot.team_name,
        transport: connection.transport,
        socket,
        last_click_at,
        waiting,
        last_failure: failed.and_then(|row| Some((roster.member_name(row.member).to_owned(), row.last_error?))),
        members: load_members(&tx, organization).await?,
    }))
}

async fn load_members(tx: &Tx, organization: OrganizationId) -> Result<Vec<MemberReach>, Error> {
    let roster = facts::roster(tx, organization).await?;
    let mut accounts = users::list(tx, organization).await?;
    let addresses = users::verified_addresses(tx, organization, None).await?;
    let by_name = members::sorted_by_name(tx, organization).await?;
    let active = by_name.iter().filter_map(|id| roster.active(*id)).map(|member| MemberReach {
        id: member.id,
        name: member.name.clone(),
        email: member.email.clone(),
        reach: Reach::new(&accounts.remove(&member.id).unwrap_or_default(), addresses.get(&member.id)),
    });
    Ok(active.collect())
}

/// Looks up the members who aren't known to be reachable, in the background. Needs `organization.manage`.
#[operation]
pub async fn look_up_members(system: &System, caller: &Caller) -> Result<(), Error> {
    let tx = begin_write(system, caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    queue_lookups(&tx, system, caller.organization).await?;
    tx.commit().await
}

pub(super) async fn queue_lookups(tx: &Tx, system: &System, organization: OrganizationId) -> Result<(), Error> {
    let is_unknown = |member: &MemberReach| {
        matches!(member.reach, Reach::Unchecked | Reach::Unreachable(_) | Reach::Linked { problem: Some(_), .. })
    };
    let unknown: Vec<_> =
        load_members(tx, organization).await?.into_iter().filter(is_unknown).map(|one| one.id).collect();
    queue::lookups(tx, organization, &unknown, system.now()).await
}
