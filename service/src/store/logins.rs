//! Login identities. Email addresses are in lower case everywhere.

use super::Tx;
use super::entities::{logins, members};
use crate::Error;
use governance::Timestamp;
use governance::ids::{LoginId, MemberId, OrganizationId};
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, Set};

/// A login identity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Login {
    pub id: LoginId,
    pub email: String,
    pub name: String,
    /// Empty for somebody who logs in with a provider and never chose a password.
    pub password_hash: String,
}

impl Login {
    /// Whether they chose a password.
    pub fn has_password(&self) -> bool {
        !self.password_hash.is_empty()
    }
}

impl From<logins::Model> for Login {
    fn from(row: logins::Model) -> Self {
        Self { id: LoginId(row.id), email: row.email, name: row.name, password_hash: row.password_hash }
    }
}

/// A login by id.
pub async fn find(tx: &Tx, id: LoginId) -> Result<Option<Login>, Error> {
    Ok(logins::Entity::find_by_id(id.0).one(&**tx).await?.map(Login::from))
}

/// A login by its address.
pub async fn by_email(tx: &Tx, email: &str) -> Result<Option<Login>, Error> {
    let query = logins::Entity::find().filter(logins::Column::Email.eq(email));
    Ok(query.one(&**tx).await?.map(Login::from))
}

/// Adds a login.
///
/// # Errors
/// [`Error::Conflict`] where the address has one.
pub async fn insert(tx: &Tx, login: &Login, now: Timestamp) -> Result<(), Error> {
    let row = logins::ActiveModel {
        id: Set(login.id.0),
        email: Set(login.email.clone()),
        name: Set(login.name.clone()),
        password_hash: Set(login.password_hash.clone()),
        created_at: Set(now),
        // Not verified yet, and mailed about new logins.
        ..Default::default()
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Replaces the password if it still is the one whose hash was seen; tells whether it was.
pub async fn set_password(tx: &Tx, login: &Login, hash: &str) -> Result<bool, Error> {
    let result = logins::Entity::update_many()
        .col_expr(logins::Column::PasswordHash, Expr::value(hash))
        .filter(logins::Column::Id.eq(login.id.0))
        .filter(logins::Column::PasswordHash.eq(login.password_hash.as_str()))
        .exec(&**tx)
        .await?;
    Ok(result.rows_affected == 1)
}

/// What a login's holder chose, and what is known of their address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Account {
    pub email: String,
    /// Whether the holder proved that they get what is sent to the address.
    pub verified: bool,
    /// Whether they want an email when someone logs in with a new browser.
    pub mails_new_logins: bool,
}

/// A login's account.
pub async fn account(tx: &Tx, id: LoginId) -> Result<Option<Account>, Error> {
    let row = logins::Entity::find_by_id(id.0).one(&**tx).await?;
    Ok(row.map(|row| Account {
        email: row.email,
        verified: row.verified_at.is_some(),
        mails_new_logins: row.mails_new_logins,
    }))
}

/// Keeps that a login's address is verified, from now on if it wasn't before.
pub async fn verify(tx: &Tx, id: LoginId, now: Timestamp) -> Result<(), Error> {
    logins::Entity::update_many()
        .col_expr(logins::Column::VerifiedAt, Expr::value(now))
        .filter(logins::Column::Id.eq(id.0))
        .filter(logins::Column::VerifiedAt.is_null())
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Gives a login, and its members in all organizations, another address. The organizations are locked.
///
/// # Errors
/// [`Error::Conflict`] where the address has a login.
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

/// Keeps whether a login's holder wants an email when someone logs in with a new browser.
pub async fn set_mails_new_logins(tx: &Tx, id: LoginId, wanted: bool) -> Result<(), Error> {
    logins::Entity::update_many()
        .col_expr(logins::Column::MailsNewLogins, Expr::value(wanted))
        .filter(logins::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// The login of a member.
///
/// # Errors
/// [`Error::NotFound`].
pub async fn of_member(tx: &Tx, member: MemberId) -> Result<Login, Error> {
    let member = members::Entity::find_by_id(member.0).one(&**tx).await?.ok_or(Error::NotFound(t!(errors.member)))?;
    // Service accounts have none.
    let login = member.login_id.ok_or(Error::NotFound(t!(errors.member)))?;
    find(tx, LoginId(login)).await?.ok_or_else(|| Error::internal("a member without a login"))
}

/// Whether a login is a member of another organization, too, active or not.
pub async fn is_elsewhere(tx: &Tx, id: LoginId, organization: OrganizationId) -> Result<bool, Error> {
    let elsewhere = members::Entity::find()
        .filter(members::Column::LoginId.eq(id.0))
        .filter(members::Column::OrganizationId.ne(organization.0));
    Ok(elsewhere.count(&**tx).await? > 0)
}

/// Every member that a login is, active or not, with their name, in the order in which their organizations are locked.
pub async fn members(tx: &Tx, id: LoginId) -> Result<Vec<(OrganizationId, MemberId, String)>, Error> {
    let query = members::Entity::find().filter(members::Column::LoginId.eq(id.0));
    let rows = query.order_by_asc(members::Column::OrganizationId).all(&**tx).await?;
    Ok(rows.into_iter().map(|row| (OrganizationId(row.organization_id), MemberId(row.id), row.name)).collect())
}
