//! What time does to delegations: a part of [`crate::requests::upkeep`]. One is in force once its beginning is written down.
//! That it is over counts at once, written down or not.

use super::{close, tell};
use crate::break_glass::upkeep::FIRST_ZONE;
use crate::store::delegations::StoredDelegation;
use crate::store::{delegations, facts};
use crate::{Error, System};
use governance::Timestamp;
use governance::event::{Actor, Happening};
use governance::zone::Tz;

/// How many are looked at in one round.
const BATCH: u64 = 1_000;

/// What a delegation has to do at an instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Due {
    Begin,
    End,
}

impl Due {
    fn of(unended: &StoredDelegation, zone: Tz, now: Timestamp) -> Option<Self> {
        let StoredDelegation { delegation, started, .. } = unended;
        if delegation.is_over(zone, now) {
            Some(Self::End)
        } else {
            (!started && delegation.holds(zone, now)).then_some(Self::Begin)
        }
    }
}

/// One round. What goes wrong with one delegation is logged and leaves the others alone.
#[tracing::instrument(skip_all)]
pub async fn run(system: &System) -> Result<(), Error> {
    let now = system.now();
    let mut due = Vec::new();
    {
        let tx = system.store.read().await?;
        for unended in delegations::due(&tx, (now + FIRST_ZONE).date_naive(), BATCH).await? {
            let zone = facts::settings(&tx, unended.organization).await?.timezone;
            due.extend(Due::of(&unended, zone, now).map(|_| unended));
        }
    }
    for unended in due {
        if let Err(error) = follow(system, &unended).await {
            let (id, error) = (unended.delegation.id, &error as &dyn std::error::Error);
            tracing::error!(%id, error, "the upkeep of a delegation failed");
        }
    }
    Ok(())
}

/// Writes down that one begins or ends.
async fn follow(
    system: &System,
    StoredDelegation { organization, delegation, .. }: &StoredDelegation,
) -> Result<(), Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let facts = facts::load_for_change(&tx, *organization).await?;
    // Another process may have been faster, or someone who ended it.
    let again = delegations::unended(&tx, *organization).await?;
    let Some(again) = again.into_iter().find(|again| again.delegation.id == delegation.id) else { return Ok(()) };
    match Due::of(&again, facts.settings.timezone, now) {
        Some(Due::End) => close(&tx, system, *organization, Actor::System, delegation, &facts.roster, false).await?,
        Some(Due::Begin) => {
            delegations::start(&tx, delegation.id, now).await?;
            let started = |delegation| Happening::DelegationStarted { delegation };
            tell(&tx, system, *organization, Actor::System, delegation, &facts.roster, started).await?;
        }
        None => return Ok(()),
    }
    tx.commit().await
}
