//! Starts and ends delegations when their dates arrive, as part of [`crate::requests::upkeep`]. A delegation takes
//! effect once its start is stored. It stops counting as soon as its last day is over, even before its end is stored.

use super::{close, record_event};
use crate::break_glass::upkeep::MAX_UTC_OFFSET;
use crate::store::organization::delegations::StoredDelegation;
use crate::store::organization::{delegations, facts};
use crate::{Error, System};
use governance::Timestamp;
use governance::event::{Actor, EventDetail};
use governance::timing::zone::Tz;

/// The maximum number of delegations to check in one round.
const UPKEEP_BATCH_SIZE: u64 = 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DueTransition {
    Begin,
    End,
}

impl DueTransition {
    fn for_delegation(unended: &StoredDelegation, zone: Tz, now: Timestamp) -> Option<Self> {
        let StoredDelegation { delegation, started, .. } = unended;
        if delegation.is_over(zone, now) {
            Some(Self::End)
        } else {
            (!started && delegation.is_active_at(zone, now)).then_some(Self::Begin)
        }
    }
}

/// Runs one round. A failure with one delegation is logged and doesn't affect the others.
#[operation]
pub async fn run(system: &System) -> Result<(), Error> {
    let now = system.now();
    let mut due = Vec::new();
    {
        let tx = system.store.read().await?;
        for unended in delegations::due(&tx, (now + MAX_UTC_OFFSET).date_naive(), UPKEEP_BATCH_SIZE).await? {
            let zone = facts::settings(&tx, unended.organization).await?.timezone;
            due.extend(DueTransition::for_delegation(&unended, zone, now).map(|_| unended));
        }
    }
    for unended in due {
        if let Err(error) = apply_due_transition(system, &unended).await {
            let (id, error) = (unended.delegation.id, &error as &dyn std::error::Error);
            tracing::error!(%id, error, "failed to start or end a delegation");
        }
    }
    Ok(())
}

/// Starts or ends a delegation, if that is still due.
async fn apply_due_transition(
    system: &System,
    StoredDelegation { organization, delegation, .. }: &StoredDelegation,
) -> Result<(), Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let facts = facts::load_for_change(&tx, *organization).await?;
    // Reload, because another process or a member might have changed the delegation meanwhile.
    let current = delegations::list_unended(&tx, *organization).await?;
    let Some(current) = current.into_iter().find(|current| current.delegation.id == delegation.id) else {
        return Ok(());
    };
    match DueTransition::for_delegation(&current, facts.settings.timezone, now) {
        Some(DueTransition::End) => {
            close(&tx, system, *organization, Actor::System, delegation, &facts.roster, false).await?
        }
        Some(DueTransition::Begin) => {
            delegations::start(&tx, delegation.id, now).await?;
            let started = |delegation| EventDetail::DelegationStarted { delegation };
            record_event(&tx, system, *organization, Actor::System, delegation, &facts.roster, started).await?;
        }
        None => return Ok(()),
    }
    tx.commit().await
}
