//! The caller's open follow-up tasks from break-glass reviews.

use crate::store::break_glass::follow_ups::{self, Row};
use crate::{Caller, Error, System};
use chrono::NaiveDate;
use governance::ids::{BreakGlassSessionId, FollowUpId};
use governance::wire::directory::TokenScope;

const MAX_FOLLOW_UPS: u64 = 10;

/// A task that the review of a break-glass session assigned to the caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnFollowUp {
    pub id: FollowUpId,
    /// The session whose review created the task.
    pub session: BreakGlassSessionId,
    /// The description of the task.
    pub what: String,
    pub due: NaiveDate,
}

/// Returns the caller's open follow-ups, earliest due date first.
#[operation]
pub async fn follow_ups(system: &System, caller: &Caller) -> Result<Vec<OwnFollowUp>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let found = follow_ups::list_open(&tx, caller.organization, caller.member, MAX_FOLLOW_UPS).await?;
    let to_follow_up = |row: Row| OwnFollowUp {
        id: FollowUpId(row.id),
        session: BreakGlassSessionId(row.session_id),
        what: row.what,
        due: row.due,
    };
    Ok(found.into_iter().map(to_follow_up).collect())
}
