//! Sends reminders and escalations for requests that have waited too long, as part of [`crate::requests::upkeep`].

use crate::blocking::blocking;
use crate::outbox::postpone_delay;
use crate::store::Reader;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{self, reminders as store};
use crate::{Error, System};
use governance::ids::{OrganizationId, RequestId};

const REMINDER_BATCH_SIZE: u64 = 100;

/// Sends each due reminder and escalation once, and returns for how many requests one was sent. A failure with one
/// request is logged and doesn't affect the others.
pub(in crate::requests) async fn run(system: &System) -> Result<usize, Error> {
    let due = store::due(&system.store.read().await?, system.now(), REMINDER_BATCH_SIZE).await?;
    let mut sent_count = 0;
    for (organization, id) in due {
        match remind(system, organization, id).await {
            Ok(was_sent) => sent_count += usize::from(was_sent),
            Err(error) => {
                error.log(&format!("failed to send the reminders of request {id}"));
                if let Err(error) = postpone(system, id, &error).await {
                    error.log(&format!("failed to postpone the reminders of request {id}"));
                }
            }
        }
    }
    Ok(sent_count)
}

async fn postpone(system: &System, id: RequestId, error: &Error) -> Result<(), Error> {
    let tx = system.store.write().await?;
    store::postpone(&tx, id, system.now() + postpone_delay(error)).await?;
    tx.commit().await
}

async fn remind(system: &System, organization: OrganizationId, id: RequestId) -> Result<bool, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let RequestWithFacts { loaded, facts } = RequestWithFacts::load(&tx, Reader::system(organization), id, now).await?;
    let (request, roster) = (loaded.request.clone(), facts.roster.clone());
    let outcome =
        if request.awaits_break_glass() { None } else { blocking(move || request.remind(&roster, now)).await? };
    match &outcome {
        Some(outcome) => {
            requests::record(&tx, &loaded, outcome, &facts).await?;
        }
        None => {
            // A later stage's reminders count from its opening, which only the roster tells.
            let upcoming =
                loaded.request.upcoming_reminder(&facts.roster, now).map(|next| next.at).filter(|at| *at > now);
            let recheck_at = loaded.request.reminder_recheck_at(now);
            store::postpone(&tx, id, upcoming.map_or(recheck_at, |at| at.min(recheck_at))).await?;
        }
    }
    tx.commit().await?;
    Ok(outcome.is_some())
}
