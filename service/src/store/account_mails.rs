//! What is on its way by email to people rather than to members, written in the transaction that it tells of.
//!
//! A mail is kept until it was sent or given up. Who sends it takes it for a while by moving its next attempt beyond that.
//! Nothing here is secret: a link gets its secret when its mail is written.

use super::{Tx, entities::account_mails, json};
use crate::{Error, OrInternal};
use account_mails::Column as C;
use governance::Timestamp;
use governance::ids::{InvitationId, LoginId, OrganizationId};
use sea_orm::sea_query::{Expr, ExprTrait, LockBehavior, LockType};
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Set};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use uuid::Uuid;

/// What a mail is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "about", rename_all = "snake_case")]
pub enum About {
    /// Someone entered the address because they forgot their password. Whether it has a login is looked up when the mail is
    /// written.
    PasswordReset,
    PasswordChanged,
    /// Whether the address belongs to the holder of the login.
    VerifyAddress,
    /// The login has another address now.
    AddressChanged {
        to: String,
    },
    /// Someone logged in with a browser that was not known.
    NewLogin {
        /// The browser, in words.
        browser: String,
        address: IpAddr,
    },
    /// Someone changed or used the second factor of the login, or entered a wrong code.
    SecondFactor {
        /// What happened, in a few words.
        title: String,
        /// What someone did, as the audit log says it.
        did: String,
    },
    /// Someone linked an account at this provider to the login.
    ProviderLinked {
        provider: String,
    },
    Invitation {
        organization: OrganizationId,
        id: InvitationId,
    },
}

/// A mail as it is kept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccountMail {
    pub id: Uuid,
    /// Whose account it is about; absent where that is unknown.
    pub login: Option<LoginId>,
    pub address: String,
    pub about: About,
    /// How many attempts were begun.
    pub attempts: u32,
    pub created_at: Timestamp,
}

/// Puts a mail on its way, where mail goes out at all.
pub async fn enqueue(
    tx: &Tx,
    login: Option<LoginId>,
    address: &str,
    about: &About,
    now: Timestamp,
) -> Result<(), Error> {
    if !tx.mails() {
        return Ok(());
    }
    let row = account_mails::ActiveModel {
        id: Set(Uuid::now_v7()),
        login_id: Set(login.map(|id| id.0)),
        address: Set(address.to_owned()),
        about: Set(json::write(about)?),
        attempts: Set(0),
        created_at: Set(now),
        next_at: Set(now),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// The same in the place of what waits for this address about the same: however often someone asks, one is kept.
pub async fn enqueue_alone(tx: &Tx, address: &str, about: &About, now: Timestamp) -> Result<(), Error> {
    let same =
        account_mails::Entity::delete_many().filter(C::Address.eq(address)).filter(C::About.eq(json::write(about)?));
    same.exec(&**tx).await?;
    enqueue(tx, None, address, about, now).await
}

/// What is due, the oldest first.
pub async fn due(tx: &Tx, now: Timestamp, limit: u64) -> Result<Vec<Uuid>, Error> {
    let query = account_mails::Entity::find().select_only().column(C::Id).filter(C::NextAt.lte(now));
    Ok(query.order_by_asc(C::NextAt).limit(limit).into_tuple().all(&**tx).await?)
}

/// A mail that is due, locked; `None` where another process is about to take it, or did.
pub async fn lock_due(tx: &Tx, id: Uuid, now: Timestamp) -> Result<Option<AccountMail>, Error> {
    let query = account_mails::Entity::find_by_id(id).filter(C::NextAt.lte(now));
    let row = query.lock_with_behavior(LockType::Update, LockBehavior::SkipLocked).one(&**tx).await?;
    row.map(|row| {
        Ok(AccountMail {
            id: row.id,
            login: row.login_id.map(LoginId),
            address: row.address,
            about: json::read(&row.about)?,
            attempts: row.attempts.unsigned_abs(),
            created_at: row.created_at,
        })
    })
    .transpose()
}

/// Keeps that a mail is being sent, until an instant.
pub async fn taken(tx: &Tx, id: Uuid, until: Timestamp) -> Result<(), Error> {
    account_mails::Entity::update_many()
        .col_expr(C::Attempts, Expr::col(C::Attempts).add(1))
        .col_expr(C::NextAt, Expr::value(until))
        .filter(C::Id.eq(id))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Lets a mail wait until an instant, without an attempt.
pub async fn postpone(tx: &Tx, id: Uuid, until: Timestamp) -> Result<(), Error> {
    let update = account_mails::Entity::update_many().col_expr(C::NextAt, Expr::value(until));
    update.filter(C::Id.eq(id)).exec(&**tx).await?;
    Ok(())
}

/// Writes what came of the `number`th attempt, where that still counts: the mail is tried again then, or done with.
pub async fn settle(tx: &Tx, id: Uuid, number: u32, again: Option<Timestamp>) -> Result<(), Error> {
    let number = i32::try_from(number).or_internal()?;
    match again {
        Some(at) => {
            let update = account_mails::Entity::update_many().col_expr(C::NextAt, Expr::value(at));
            update.filter(C::Id.eq(id)).filter(C::Attempts.eq(number)).exec(&**tx).await?;
        }
        None => {
            let delete = account_mails::Entity::delete_many().filter(C::Id.eq(id));
            delete.filter(C::Attempts.eq(number)).exec(&**tx).await?;
        }
    }
    Ok(())
}

/// Removes a mail that is not needed any more.
pub async fn discard(tx: &Tx, id: Uuid) -> Result<(), Error> {
    account_mails::Entity::delete_by_id(id).exec(&**tx).await?;
    Ok(())
}

/// Removes what has been waiting since before an instant.
pub async fn forget(tx: &Tx, before: Timestamp) -> Result<(), Error> {
    account_mails::Entity::delete_many().filter(C::CreatedAt.lt(before)).exec(&**tx).await?;
    Ok(())
}
