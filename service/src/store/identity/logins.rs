//! Stores login identities. Email addresses are always in lower case.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::{logins, members};
use governance::Timestamp;
use governance::ids::{LoginId, MemberId, OrganizationId};
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, Set};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Login {
    pub id: LoginId,
    pub email: String,
    pub name: String,
    /// Empty if the user logs in through an identity provider and never set a password.
    pub password_hash: String,
}

impl Login {
    pub fn has_password(&self) -> bool {
        !self.password_hash.is_empty()
    }
}

impl From<logins::Model> for Login {
    fn from(row: logins::Model) -> Self {
        Self { id: LoginId(row.id), email: row.email, name: row.name, password_hash: row.password_hash }
    }
}

pub async fn find(tx: &Tx, id: LoginId) -> Result<Option<Login>, Error> {
    Ok(logins::Entity::find_by_id(id.0).one(&**tx).await?.map(Login::from))
}

pub async fn by_email(tx: &Tx, email: &str) -> Result<Option<Login>, Error> {
    let query = logins::Entity::find().filter(logins::Column::Email.eq(email));
    Ok(query.one(&**tx).await?.map(Login::from))
}

/// Fails with [`Error::Conflict`] if the email address already has a login.
pub async fn insert(tx: &Tx, login: &Login, now: Timestamp) -> Result<(), Error> {
    let row = logins::ActiveModel {
        id: Set(login.id.0),
        email: Set(login.email.clone()),
        name: Set(login.name.clone()),
        password_hash: Set(login.password_hash.clone()),
        created_at: Set(now),
        // By default, the email address is unverified, and emails about new logins are on.
        ..Default::default()
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Replaces the password, unless it has changed since `login` was loaded. Returns whether it was replaced.
pub async fn set_password(tx: &Tx, login: &Login, hash: &str) -> Result<bool, Error> {
    let result = logins::Entity::update_many()
        .col_expr(logins::Column::PasswordHash, Expr::value(hash))
        .filter(logins::Column::Id.eq(login.id.0))
        .filter(logins::Column::PasswordHash.eq(login.password_hash.as_str()))
        .exec(&**tx)
        .await?;
    Ok(result.rows_affected == 1)
}

/// A login's email address, verification status and email preference.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Account {
    pub email: String,
    /// Whether the user proved that they receive email at this address.
    pub verified: bool,
    /// Whether the user wants an email when someone logs in with a new browser.
    pub mails_new_logins: bool,
}

pub async fn load_account(tx: &Tx, id: LoginId) -> Result<Option<Account>, Error> {
    let row = logins::Entity::find_by_id(id.0).one(&**tx).await?;
    Ok(row.map(|row| Account {
        email: row.email,
        verified: row.verified_at.is_some(),
        mails_new_logins: row.mails_new_logins,
    }))
}

/// Marks a login's email address as verified. Keeps the original time if it was already verified.
pub async fn mark_verified(tx: &Tx, id: LoginId, now: Timestamp) -> Result<(), Error> {
    logins::Entity::update_many()
        .col_expr(logins::Column::VerifiedAt, Expr::value(now))
        .filter(logins::Column::Id.eq(id.0))
        .filter(logins::Column::VerifiedAt.is_null())
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Changes the email address of a login and of its members in all organizations. The caller must have locked those
/// organizations. Fails with [`Error::Conflict`] if the address already has a login.
pub async fn change_email(tx: &Tx, id: LoginId, email: &str, verified_at: Option<Timestamp>) -> Result<(), Error> {
    logins::Entity::update_many()
        .col_expr(logins::Column::Email, Expr::value(email))
        .col_expr(logins::Column::VerifiedAt, Expr::value(verified_at))
        .filter(logins::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    members::Entity::update_many()
        .col_expr(members::Column::Email, Expr::value(email))
        .filter(members::Column::LoginId.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Sets whether the user gets an email when someone logs in with a new browser.
pub async fn set_mails_new_logins(tx: &Tx, id: LoginId, enabled: bool) -> Result<(), Error> {
    logins::Entity::update_many()
        .col_expr(logins::Column::MailsNewLogins, Expr::value(enabled))
        .filter(logins::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

pub async fn for_member(tx: &Tx, member: MemberId) -> Result<Login, Error> {
    let member = members::Entity::find_by_id(member.0).one(&**tx).await?.ok_or(Error::NotFound(t!(errors.member)))?;
    // Service accounts have no login.
    let login = member.login_id.ok_or(Error::NotFound(t!(errors.member)))?;
    find(tx, LoginId(login)).await?.ok_or_else(|| Error::internal("a member's login is missing"))
}

/// Returns whether the login is also a member of another organization, active or not.
pub async fn has_other_organization(tx: &Tx, id: LoginId, organization: OrganizationId) -> Result<bool, Error> {
    let other_memberships = members::Entity::find()
        .filter(members::Column::LoginId.eq(id.0))
        .filter(members::Column::OrganizationId.ne(organization.0));
    Ok(other_memberships.count(&**tx).await? > 0)
}

/// Returns all of a login's memberships, active or not, with the member's name. They are sorted in the lock order of
/// their organizations.
pub async fn memberships(tx: &Tx, id: LoginId) -> Result<Vec<(OrganizationId, MemberId, String)>, Error> {
    let query = members::Entity::find().filter(members::Column::LoginId.eq(id.0));
    let rows = query.order_by_asc(members::Column::OrganizationId).all(&**tx).await?;
    Ok(rows.into_iter().map(|row| (OrganizationId(row.organization_id), MemberId(row.id), row.name)).collect())
}
