//! Stores the identity provider accounts that are linked to logins, and each organization's single sign-on rules.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{members, provider_links, sign_on_rules};
use governance::Timestamp;
use governance::ids::{LoginId, MemberId, OrganizationId};
use governance::organization::single_sign_on::SignOnRules;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Set};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// An identity provider account that is linked to a login.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkedAccount {
    pub issuer: String,
    /// The provider's id for the account, which it never reuses.
    pub subject: String,
    pub login: LoginId,
    /// The last email address that the provider verified. Empty if it never verified one.
    pub email: String,
    /// The account's groups at its last login, or `None` if the provider doesn't send groups.
    pub groups: Option<BTreeSet<String>>,
    pub linked_at: Timestamp,
    pub used_at: Timestamp,
}

fn from_row(row: provider_links::Model) -> Result<LinkedAccount, Error> {
    Ok(LinkedAccount {
        issuer: row.issuer,
        subject: row.subject,
        login: LoginId(row.login_id),
        email: row.email,
        groups: row.groups.as_deref().map(json::deserialize).transpose()?,
        linked_at: row.linked_at,
        used_at: row.used_at,
    })
}

pub async fn by_subject(tx: &Tx, issuer: &str, subject: &str) -> Result<Option<LinkedAccount>, Error> {
    let query = provider_links::Entity::find_by_id((issuer.to_owned(), subject.to_owned()));
    query.one(&**tx).await?.map(from_row).transpose()
}

/// Returns the members of an organization who last logged in with one of these email addresses, at any provider.
pub async fn members_by_email(
    tx: &Tx,
    organization: OrganizationId,
    addresses: impl IntoIterator<Item = &String>,
) -> Result<Vec<MemberId>, Error> {
    let links = provider_links::Entity::find().filter(provider_links::Column::Email.is_in(addresses));
    let logins = links.select_only().column(provider_links::Column::LoginId).into_query();
    let query = members::Entity::find()
        .filter(members::Column::OrganizationId.eq(organization.0))
        .filter(members::Column::LoginId.in_subquery(logins));
    Ok(query.all(&**tx).await?.into_iter().map(|row| MemberId(row.id)).collect())
}

/// Returns a login's linked accounts, sorted by issuer.
pub async fn for_login(tx: &Tx, login: LoginId) -> Result<Vec<LinkedAccount>, Error> {
    let query = provider_links::Entity::find().filter(provider_links::Column::LoginId.eq(login.0));
    query.order_by_asc(provider_links::Column::Issuer).all(&**tx).await?.into_iter().map(from_row).collect()
}

/// Fails with [`Error::Conflict`] if the account is already linked, or the login has another account at that provider.
pub async fn link(tx: &Tx, link: &LinkedAccount) -> Result<(), Error> {
    let row = provider_links::ActiveModel {
        issuer: Set(link.issuer.clone()),
        subject: Set(link.subject.clone()),
        login_id: Set(link.login.0),
        email: Set(link.email.clone()),
        groups: Set(link.groups.as_ref().map(json::serialize).transpose()?),
        linked_at: Set(link.linked_at),
        used_at: Set(link.used_at),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Removes all linked accounts of a login, and returns whether it had any.
pub async fn unlink_all(tx: &Tx, login: LoginId) -> Result<bool, Error> {
    let query = provider_links::Entity::delete_many().filter(provider_links::Column::LoginId.eq(login.0));
    Ok(query.exec(&**tx).await?.rows_affected > 0)
}

pub async fn delete(tx: &Tx, link: &LinkedAccount) -> Result<(), Error> {
    provider_links::Entity::delete_by_id((link.issuer.clone(), link.subject.clone())).exec(&**tx).await?;
    Ok(())
}

/// Stores the email address, groups and time of the account's latest login.
pub async fn record_login(tx: &Tx, link: &LinkedAccount) -> Result<(), Error> {
    use provider_links::Column as C;
    let groups = link.groups.as_ref().map(json::serialize).transpose()?;
    provider_links::Entity::update_many()
        .col_expr(C::Email, Expr::value(link.email.as_str()))
        .col_expr(C::Groups, Expr::value(groups))
        .col_expr(C::UsedAt, Expr::value(link.used_at))
        .filter(C::Issuer.eq(link.issuer.as_str()))
        .filter(C::Subject.eq(link.subject.as_str()))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Returns the linked accounts of an organization's members, the oldest link first.
pub async fn for_organization(tx: &Tx, organization: OrganizationId) -> Result<Vec<(MemberId, LinkedAccount)>, Error> {
    let people = members::Entity::find().filter(members::Column::OrganizationId.eq(organization.0));
    let logins = people.clone().select_only().column(members::Column::LoginId).into_query();
    let links = provider_links::Entity::find()
        .filter(provider_links::Column::LoginId.in_subquery(logins))
        .order_by_asc(provider_links::Column::LinkedAt)
        .all(&**tx)
        .await?;
    let people = people.all(&**tx).await?;
    let people: BTreeMap<Uuid, Uuid> = people.into_iter().filter_map(|row| Some((row.login_id?, row.id))).collect();
    let member_links = links.into_iter().filter_map(|row| Some((MemberId(*people.get(&row.login_id)?), row)));
    member_links.map(|(member, row)| Ok((member, from_row(row)?))).collect()
}

/// Returns a login's member in an organization, active or not.
pub async fn find_member(tx: &Tx, organization: OrganizationId, login: LoginId) -> Result<Option<MemberId>, Error> {
    let query = members::Entity::find()
        .filter(members::Column::OrganizationId.eq(organization.0))
        .filter(members::Column::LoginId.eq(login.0));
    Ok(query.one(&**tx).await?.map(|row| MemberId(row.id)))
}

/// Returns an organization's single sign-on rules, or the defaults if it has none.
pub async fn rules(tx: &Tx, organization: OrganizationId) -> Result<SignOnRules, Error> {
    let row = sign_on_rules::Entity::find_by_id(organization.0).one(&**tx).await?;
    row.map_or_else(|| Ok(SignOnRules::default()), |row| json::deserialize(&row.rules))
}

/// Returns the organizations that have stored single sign-on rules, sorted by id.
pub async fn organizations_with_rules(tx: &Tx) -> Result<Vec<OrganizationId>, Error> {
    let query = sign_on_rules::Entity::find().order_by_asc(sign_on_rules::Column::OrganizationId);
    Ok(query.all(&**tx).await?.into_iter().map(|row| OrganizationId(row.organization_id)).collect())
}

pub async fn set_rules(tx: &Tx, organization: OrganizationId, rules: &SignOnRules) -> Result<(), Error> {
    let row = sign_on_rules::ActiveModel { organization_id: Set(organization.0), rules: Set(json::serialize(rules)?) };
    let replace = OnConflict::column(sign_on_rules::Column::OrganizationId)
        .update_column(sign_on_rules::Column::Rules)
        .to_owned();
    sign_on_rules::Entity::insert(row).on_conflict(replace).exec_without_returning(&**tx).await?;
    Ok(())
}
