//! Members' Slack users. Writers must lock the organization.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{logins, members, slack_users as rows};
use governance::Timestamp;
use governance::event::NotificationKind;
use governance::ids::{LoginId, MemberId, OrganizationId};
use messages::slack_app::{SlackUser, Unreachable};
use rows::Column as C;
use sea_orm::sea_query::{Expr, ExprTrait, Query};
use sea_orm::{
    ActiveModelTrait, ColumnTrait, ConnectionTrait, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect,
    QueryTrait,
};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// A member's Slack user, link and settings. The default is a member who was never looked up.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SlackAccount {
    pub user: Option<SlackUser>,
    /// The conversation between the user and the app.
    pub channel: Option<String>,
    /// The time when the member proved that `user` is theirs.
    pub linked_at: Option<Timestamp>,
    /// The address that was looked up, unless the user is linked.
    pub email: Option<String>,
    pub problem: Option<Unreachable>,
    pub checked_at: Option<Timestamp>,
    /// The kinds of notification that the member doesn't want in Slack.
    pub muted: BTreeSet<NotificationKind>,
}

impl SlackAccount {
    /// Forgets the Slack user, and keeps the member's settings.
    #[must_use]
    pub fn without_user(self) -> Self {
        Self { muted: self.muted, ..Self::default() }
    }
}

fn from_row(row: rows::Model) -> Result<(MemberId, SlackAccount), Error> {
    let account = SlackAccount {
        user: row.user_id.zip(row.user_name).map(|(id, name)| SlackUser { id, name }),
        channel: row.channel,
        linked_at: row.linked_at,
        email: row.email,
        problem: row.problem.as_deref().map(json::parse_variant).transpose()?,
        checked_at: row.checked_at,
        muted: row.muted.split_whitespace().filter_map(|kind| kind.parse().ok()).collect(),
    };
    Ok((MemberId(row.member_id), account))
}

pub async fn read(tx: &Tx, member: MemberId) -> Result<SlackAccount, Error> {
    let row = rows::Entity::find_by_id(member.0).one(&**tx).await?;
    Ok(row.map(from_row).transpose()?.map(|(_, account)| account).unwrap_or_default())
}

pub async fn list(tx: &Tx, organization: OrganizationId) -> Result<BTreeMap<MemberId, SlackAccount>, Error> {
    rows::Entity::find()
        .filter(C::OrganizationId.eq(organization.0))
        .all(&**tx)
        .await?
        .into_iter()
        .map(from_row)
        .collect()
}

/// Returns the member who has linked this Slack user.
pub async fn find_linked(
    tx: &Tx,
    organization: OrganizationId,
    user_id: &str,
) -> Result<Option<(MemberId, SlackAccount)>, Error> {
    let linked = rows::Entity::find().filter(C::OrganizationId.eq(organization.0)).filter(C::LinkedAt.is_not_null());
    linked.filter(C::UserId.eq(user_id)).one(&**tx).await?.map(from_row).transpose()
}

/// Returns the login's members that have a link, in the order in which to lock their organizations.
pub async fn linked_members(tx: &Tx, login: LoginId) -> Result<Vec<(OrganizationId, MemberId)>, Error> {
    let own =
        members::Entity::find().select_only().column(members::Column::Id).filter(members::Column::LoginId.eq(login.0));
    let linked =
        rows::Entity::find().filter(C::MemberId.in_subquery(own.into_query())).filter(C::LinkedAt.is_not_null());
    let rows = linked.order_by_asc(C::OrganizationId).all(&**tx).await?;
    Ok(rows.into_iter().map(|row| (OrganizationId(row.organization_id), MemberId(row.member_id))).collect())
}

pub async fn save(tx: &Tx, organization: OrganizationId, member: MemberId, account: SlackAccount) -> Result<(), Error> {
    let (user_id, user_name) = account.user.map(|user| (user.id, user.name)).unzip();
    let row = rows::Model {
        member_id: member.0,
        organization_id: organization.0,
        user_id,
        user_name,
        channel: account.channel,
        linked_at: account.linked_at,
        email: account.email,
        problem: account.problem.map(|problem| problem.into_str().to_owned()),
        checked_at: account.checked_at,
        muted: account.muted.iter().map(|kind| kind.into_str()).collect::<Vec<_>>().join(" "),
    };
    rows::Entity::delete_by_id(member.0).exec(&**tx).await?;
    rows::Entity::insert(row.into_active_model().reset_all()).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Returns the verified email addresses of an organization's members, or of `only` that one.
pub async fn verified_addresses(
    tx: &Tx,
    organization: OrganizationId,
    only: Option<MemberId>,
) -> Result<BTreeMap<MemberId, String>, Error> {
    let member = |column: members::Column| Expr::col((members::Entity, column));
    let mut query = Query::select();
    query
        .expr(member(members::Column::Id))
        .column((logins::Entity, logins::Column::Email))
        .from(members::Entity)
        .inner_join(logins::Entity, member(members::Column::LoginId).equals((logins::Entity, logins::Column::Id)))
        .and_where(members::Column::OrganizationId.eq(organization.0))
        .and_where(logins::Column::VerifiedAt.is_not_null())
        .and_where_option(only.map(|id| members::Column::Id.eq(id.0)));
    let mut addresses = BTreeMap::new();
    for row in tx.query_all(&query).await? {
        let (id, email): (Uuid, String) = row.try_get_many_by_index()?;
        addresses.insert(MemberId(id), email);
    }
    Ok(addresses)
}
