//! The workers' side of mails about accounts, which belong to no organization.

use super::sending::{Parcel, TAKEN};
use crate::accounts::letters;
use crate::put_off::{PUT_OFF, put_off};
use crate::store::account_mails;
use crate::{Error, System};
use uuid::Uuid;

/// How many are taken in one round.
const AT_ONCE: u64 = 10;

/// Takes what is due, the oldest first.
pub(super) async fn take(system: &System) -> Result<Vec<Parcel>, Error> {
    let due = account_mails::due(&system.store.read().await?, system.now(), AT_ONCE).await?;
    let mut parcels = Vec::new();
    for id in due {
        // One transaction each: what is wrong with one keeps no other from being sent.
        match pack(system, id).await {
            Ok(parcel) => parcels.extend(parcel),
            Err(error) => put_off("mail could not be put together", id, error, postpone(system, id)).await,
        }
    }
    Ok(parcels)
}

async fn postpone(system: &System, id: Uuid) -> Result<(), Error> {
    let tx = system.store.write().await?;
    account_mails::postpone(&tx, id, system.now() + PUT_OFF).await?;
    tx.commit().await
}

/// Writes one mail; `None` where another process was first, or there is nothing to tell any more.
async fn pack(system: &System, id: Uuid) -> Result<Option<Parcel>, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let Some(mail) = account_mails::lock_due(&tx, id, now).await? else { return Ok(None) };
    let parcel = match letters::compose(&tx, system, &mail).await? {
        Some((to_name, letter)) => {
            let until = now + TAKEN;
            account_mails::taken(&tx, id, until).await?;
            Some(Parcel {
                mails: vec![(id, mail.attempts + 1)],
                of_account: true,
                is_urgent: false,
                to_name,
                to_address: mail.address,
                // Another one for each attempt, since each has a link of its own.
                id: system.new_id(),
                letter,
                until,
            })
        }
        None => {
            account_mails::discard(&tx, id).await?;
            None
        }
    };
    tx.commit().await?;
    Ok(parcel)
}
