//! Lists the active break-glass sessions, for the banner on every page.

use crate::store::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::Timestamp;
use governance::break_glass::may_hold;
use governance::ids::BreakGlassSessionId;

/// The active sessions that the caller sees on every page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Running {
    /// The caller's own session.
    pub mine: Option<Mine>,
    /// Other members' sessions, sorted by end time. Empty unless the caller has `security.alerts` or
    /// `break_glass.revoke`.
    pub others: Vec<Other>,
}

/// An active session, as its holder sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mine {
    pub id: BreakGlassSessionId,
    pub ends_at: Timestamp,
    /// The server time to compare `ends_at` with.
    pub now: Timestamp,
    pub reason: String,
}

/// An active session, as other members see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Other {
    pub id: BreakGlassSessionId,
    /// The holder's name.
    pub holder: String,
    pub ends_at: Timestamp,
}

/// Returns the caller's active session. Also returns other members' sessions if the caller has `security.alerts` or
/// `break_glass.revoke`.
#[tracing::instrument(skip_all)]
pub async fn running(system: &System, caller: &Caller) -> Result<Running, Error> {
    let tx = system.store.read().await?;
    let sessions = facts::sessions(&tx, caller.organization).await?;
    let now = system.now();
    let roster = facts::roster(&tx, caller.organization).await?;
    let knows = [Permission::SecurityAlerts, Permission::BreakGlassRevoke];
    let knows = knows.into_iter().any(|permission| roster.may(caller.member, permission));
    let at = sessions.instant(now);
    let (own, mut others): (Vec<_>, Vec<_>) = sessions
        .active(now)
        .filter(|session| may_hold(session, &roster) && (knows || session.holder == caller.member))
        .partition(|session| session.holder == caller.member);
    let mine = own.first().map(|session| Mine {
        id: session.id,
        ends_at: session.ends_at,
        now: at,
        reason: session.reason.clone(),
    });
    others.sort_by_key(|session| (session.ends_at, session.id));
    let other = |session: &governance::break_glass::Session| Other {
        id: session.id,
        holder: roster.member_name(session.holder).to_owned(),
        ends_at: session.ends_at,
    };
    Ok(Running { mine, others: others.into_iter().map(other).collect() })
}
