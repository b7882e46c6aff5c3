//! Requests that recently failed or expired.

use crate::store::audit::log;
use crate::store::organization::facts;
use crate::{Caller, Error, System, requests};
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestView;
use governance::{StateName, Timestamp};

const MAX_RECENT_FAILURES: u64 = 10;

/// Returns the requests that failed or expired since `since`, newest first. Reads only the newest matching events,
/// using the index on event kind.
#[operation]
pub async fn recent_failures(system: &System, caller: &Caller, since: Timestamp) -> Result<Vec<RequestView>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let mut ids: Vec<RequestId> = Vec::new();
    {
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        let roster = facts::roster(&tx, caller.organization).await?;
        let kinds = vec![EventKind::RequestExpired, EventKind::RequestFailed];
        let criteria = log::EventCriteria { kinds, ..log::EventCriteria::default() };
        let mut after = None;
        loop {
            let mut page = log::find(
                &tx,
                caller.organization,
                &criteria,
                after,
                MAX_RECENT_FAILURES,
                &roster,
                log::Details::Whole,
            )
            .await?;
            let has_more = page.next.is_some() && page.events.iter().all(|event| event.at >= since);
            page.events.retain(|event| event.at >= since);
            let found = Vec::from_iter(page.events.into_iter().filter_map(|event| Some(event.request?.id)));
            for id in caller.reader().readable(&tx, found, system.now()).await? {
                ids.extend((!ids.contains(&id) && (ids.len() as u64) < MAX_RECENT_FAILURES).then_some(id));
            }
            if !has_more || ids.len() as u64 == MAX_RECENT_FAILURES {
                break;
            }
            after = page.next;
        }
    }
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    let mut found = requests::show_all(system, caller, &ids).await?;
    found.retain(|request| matches!(request.state, StateName::Failed | StateName::Expired));
    Ok(found)
}
