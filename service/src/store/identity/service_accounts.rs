//! Stores service accounts. Each has a row in `members` without a login, and a row in `service_accounts`.

use crate::Error;
use crate::store::database::json;
use crate::store::entities::{members, service_accounts, tokens};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::ids::{MemberId, OrganizationId, TeamId};
use governance::organization::people::ServiceAccount;
use governance::support::names::sort_key;
use governance::wire::directory::TokenScope;
use governance::{Permission, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, JoinType, QueryFilter, QuerySelect, SelectTwo, Set};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceAccountRecord {
    pub id: MemberId,
    pub name: String,
    pub active: bool,
    /// The team to contact about the account.
    pub team: Option<TeamId>,
    pub scopes: Vec<TokenScope>,
    pub created_at: Timestamp,
}

pub async fn insert(tx: &Tx, organization: OrganizationId, account: &ServiceAccountRecord) -> Result<(), Error> {
    insert_many(tx, organization, std::slice::from_ref(account)).await?;
    tx.evidence().save_member(account.id, &account.name, account.active);
    Ok(())
}

/// An event must record each account as its evidence.
pub(crate) async fn insert_many(
    tx: &Tx,
    organization: OrganizationId,
    new: &[ServiceAccountRecord],
) -> Result<(), Error> {
    for chunk in new.chunks(MAX_ROWS_PER_STATEMENT) {
        let mut member_rows = Vec::new();
        let mut account_rows = Vec::new();
        for account in chunk {
            member_rows.push(members::ActiveModel {
                id: Set(account.id.0),
                organization_id: Set(organization.0),
                login_id: Set(None),
                name: Set(account.name.clone()),
                // The email column must be unique, and an id can't collide with a real address.
                email: Set(account.id.to_string()),
                active: Set(account.active),
                joined_at: Set(account.created_at),
                github_name: Set(None),
                gitlab_name: Set(None),
                duplicate_of: Set(None),
            });
            account_rows.push(service_accounts::ActiveModel {
                member_id: Set(account.id.0),
                organization_id: Set(organization.0),
                team_id: Set(account.team.map(|team| team.0)),
                scopes: Set(json::serialize(&account.scopes)?),
            });
        }
        members::Entity::insert_many(member_rows).exec_without_returning(&**tx).await?;
        service_accounts::Entity::insert_many(account_rows).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Updates a service account, and copies its scopes to its API tokens.
pub async fn update(tx: &Tx, account: &ServiceAccountRecord) -> Result<(), Error> {
    crate::store::organization::members::update(tx, account.id, &account.name, account.active).await?;
    let scopes = json::serialize(&account.scopes)?;
    service_accounts::Entity::update_many()
        .col_expr(service_accounts::Column::TeamId, Expr::value(account.team.map(|team| team.0)))
        .col_expr(service_accounts::Column::Scopes, Expr::value(scopes.clone()))
        .filter(service_accounts::Column::MemberId.eq(account.id.0))
        .exec(&**tx)
        .await?;
    tokens::Entity::update_many()
        .col_expr(tokens::Column::Scopes, Expr::value(scopes))
        .filter(tokens::Column::OwnerId.eq(account.id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Returns an organization's service accounts, sorted by name.
pub async fn list(tx: &Tx, organization: OrganizationId) -> Result<Vec<ServiceAccountRecord>, Error> {
    let rows = select_with_member(organization).all(&**tx).await?;
    let found = rows.into_iter().filter_map(|(account, member)| Some((account, member?)));
    let mut accounts = found.map(from_rows).collect::<Result<Vec<_>, _>>()?;
    accounts.sort_by_cached_key(|account| (sort_key(&account.name), account.id));
    Ok(accounts)
}

pub async fn find(tx: &Tx, organization: OrganizationId, id: MemberId) -> Result<ServiceAccountRecord, Error> {
    let found = select_with_member(organization).filter(service_accounts::Column::MemberId.eq(id.0)).one(&**tx).await?;
    let Some((account, Some(member))) = found else { return Err(Error::NotFound(t!(errors.service_account))) };
    from_rows((account, member))
}

/// Selects an organization's service accounts, each with its row in `members`.
fn select_with_member(organization: OrganizationId) -> SelectTwo<service_accounts::Entity, members::Entity> {
    use service_accounts::{Column, Entity};
    let member = Entity::belongs_to(members::Entity).from(Column::MemberId).to(members::Column::Id);
    Entity::find()
        .join(JoinType::InnerJoin, member.into())
        .select_also(members::Entity)
        .filter(Column::OrganizationId.eq(organization.0))
}

fn from_rows((account, member): (service_accounts::Model, members::Model)) -> Result<ServiceAccountRecord, Error> {
    Ok(ServiceAccountRecord {
        id: MemberId(member.id),
        name: member.name,
        active: member.active,
        team: account.team_id.map(TeamId),
        scopes: json::deserialize(&account.scopes)?,
        created_at: member.joined_at,
    })
}

/// Loads the service accounts among these member rows, with their permissions.
pub(in crate::store) async fn load_with_permissions(
    tx: &Tx,
    organization: OrganizationId,
    members: &[members::Model],
) -> Result<Vec<ServiceAccount>, Error> {
    if members.iter().all(|member| member.login_id.is_some()) {
        return Ok(Vec::new());
    }
    let rows = service_accounts::Entity::find()
        .filter(service_accounts::Column::OrganizationId.eq(organization.0))
        .all(&**tx)
        .await?;
    let mut scopes: BTreeMap<Uuid, String> = rows.into_iter().map(|row| (row.member_id, row.scopes)).collect();
    let mut accounts = Vec::new();
    for member in members {
        let Some(scopes) = scopes.remove(&member.id) else { continue };
        let scopes: Vec<TokenScope> = json::deserialize(&scopes)?;
        let permissions = scopes.iter().flat_map(|scope| scope.permissions()).copied();
        accounts.push(ServiceAccount {
            id: MemberId(member.id),
            name: member.name.clone(),
            active: member.active,
            permissions: permissions.collect::<BTreeSet<Permission>>(),
        });
    }
    Ok(accounts)
}
