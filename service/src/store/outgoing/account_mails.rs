//! Account mails: an outbox table (see [`super::lease`]). A row is deleted once it's sent or given up.
//!
//! Rows hold no secrets: a link gets its secret when its mail is composed.

use super::lease;
use crate::Error;
use crate::store::database::json;
use crate::store::entities::account_mails;
use crate::store::{Attempted, Tx};
use account_mails::Column as C;
use governance::Timestamp;
use governance::ids::{InvitationId, LoginId, OrganizationId};
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Set};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use uuid::Uuid;

/// The kind of an account mail, with the data needed to compose it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "about", rename_all = "snake_case")]
pub enum AccountMailKind {
    /// Someone requested a password reset for the address. Its login, if any, is looked up when the mail is composed.
    PasswordReset,
    PasswordChanged,
    /// Asks the login's owner to confirm that the address is theirs.
    VerifyAddress,
    /// The login's email address was changed.
    AddressChanged {
        /// The new address.
        to: String,
    },
    /// Someone logged in from an unknown browser.
    NewLogin {
        /// A readable description of the browser.
        browser: String,
        address: IpAddr,
    },
    /// Someone changed or used the second factor of the login, or entered a wrong code.
    SecondFactor {
        /// A short headline for the event.
        title: String,
        /// What the user did, in the audit log's wording.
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

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccountMail {
    pub id: Uuid,
    /// The login that the mail concerns, if known.
    pub login: Option<LoginId>,
    pub address: String,
    pub kind: AccountMailKind,
    /// The number of attempts started.
    pub attempts: u32,
    pub created_at: Timestamp,
}

/// Queues a mail. Does nothing if no mail server is configured.
pub async fn enqueue(
    tx: &Tx,
    login: Option<LoginId>,
    address: &str,
    kind: &AccountMailKind,
    now: Timestamp,
) -> Result<(), Error> {
    if !tx.is_mail_enabled() {
        return Ok(());
    }
    let row = account_mails::ActiveModel {
        id: Set(Uuid::now_v7()),
        login_id: Set(login.map(|id| id.0)),
        address: Set(address.to_owned()),
        about: Set(json::serialize(kind)?),
        attempts: Set(0),
        created_at: Set(now),
        next_at: Set(now),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Queues a mail in place of any identical queued mail to the address, so repeated requests leave only one.
pub async fn enqueue_deduplicated(tx: &Tx, address: &str, kind: &AccountMailKind, now: Timestamp) -> Result<(), Error> {
    let duplicates =
        account_mails::Entity::delete_many().filter(C::Address.eq(address)).filter(C::About.eq(json::serialize(kind)?));
    duplicates.exec(&**tx).await?;
    enqueue(tx, None, address, kind, now).await
}

/// Returns the address and id of due mails, the longest due first, except those to `busy` addresses.
pub async fn due(tx: &Tx, now: Timestamp, busy: &[String], limit: u64) -> Result<Vec<(String, Uuid)>, Error> {
    let due = account_mails::Entity::find().filter(lease::is_due(now)).filter(C::Address.is_not_in(busy));
    Ok(due
        .select_only()
        .columns([C::Address, C::Id])
        .order_by_asc(C::NextAt)
        .limit(limit)
        .into_tuple()
        .all(&**tx)
        .await?)
}

/// Locks a due mail. Returns `None` if another process leased it first.
pub async fn lock_due(tx: &Tx, id: Uuid, now: Timestamp) -> Result<Option<AccountMail>, Error> {
    let row = lease::lock_due(tx, account_mails::Entity::find_by_id(id), now).await?.pop();
    row.map(|row| {
        Ok(AccountMail {
            id: row.id,
            login: row.login_id.map(LoginId),
            address: row.address,
            kind: json::deserialize(&row.about)?,
            attempts: row.attempts.unsigned_abs(),
            created_at: row.created_at,
        })
    })
    .transpose()
}

pub async fn lease(tx: &Tx, id: Uuid, until: Timestamp) -> Result<(), Error> {
    lease::lease::<account_mails::Entity>(tx, &[id], until).await
}

pub async fn postpone(tx: &Tx, id: Uuid, now: Timestamp, until: Timestamp) -> Result<(), Error> {
    lease::postpone::<account_mails::Entity>(tx, C::Id.eq(id), now, until).await
}

/// Stores the result of attempt `number`, unless a later attempt has begun.
pub async fn settle(tx: &Tx, id: Uuid, number: u32, next_step: Attempted) -> Result<(), Error> {
    if let Attempted::RetryAt(_) = next_step {
        lease::settle::<account_mails::Entity>(id, number, next_step).exec(&**tx).await?;
    } else {
        account_mails::Entity::delete_many().filter(lease::is_leased_by(id, number)).exec(&**tx).await?;
    }
    Ok(())
}

pub async fn discard(tx: &Tx, id: Uuid) -> Result<(), Error> {
    account_mails::Entity::delete_by_id(id).exec(&**tx).await?;
    Ok(())
}

/// Deletes the mails that were queued before `before`, and returns how many.
pub async fn purge(tx: &Tx, before: Timestamp) -> Result<u64, Error> {
    Ok(account_mails::Entity::delete_many().filter(C::CreatedAt.lt(before)).exec(&**tx).await?.rows_affected)
}
