//! Lists the active break-glass sessions, for the banner on every page.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::Timestamp;
use governance::break_glass::is_holder_authorized;
use governance::ids::BreakGlassSessionId;

/// The active sessions that the caller sees on every page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VisibleActiveSessions {
    /// The caller's own session.
    pub mine: Option<OwnActiveSession>,
    /// Other members' sessions, sorted by end time. Empty unless the caller has `security.alerts` or
    /// `break_glass.revoke`.
    pub others: Vec<OtherActiveSession>,
}

/// An active session, as its holder sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnActiveSession {
    pub id: BreakGlassSessionId,
    pub ends_at: Timestamp,
    /// The server time to compare `ends_at` with.
    pub now: Timestamp,
    pub reason: String,
}

/// An active session, as other members see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OtherActiveSession {
    pub id: BreakGlassSessionId,
    /// The holder's name.
    pub holder: String,
    pub ends_at: Timestamp,
}

/// Returns the caller's active session. Also returns other members' sessions if the caller has `security.alerts` or
/// `break_glass.revoke`.
#[operation]
pub async fn active_sessions(system: &System, caller: &Caller) -> Result<VisibleActiveSessions, Error> {
    let tx = system.store.read().await?;
    let sessions = facts::sessions(&tx, caller.organization).await?;
    let now = system.now();
    let roster = facts::roster(&tx, caller.organization).await?;
    let sees_others = [Permission::SecurityAlerts, Permission::BreakGlassRevoke];
    let sees_others = sees_others.into_iter().any(|permission| roster.has_permission(caller.member, permission));
    let at = sessions.effective_now(now);
    let (own, mut others): (Vec<_>, Vec<_>) = sessions
        .active(now)
        .filter(|session| is_holder_authorized(session, &roster) && (sees_others || session.holder == caller.member))
        .partition(|session| session.holder == caller.member);
    let mine = own.first().map(|session| OwnActiveSession {
        id: session.id,
        ends_at: session.ends_at,
        now: at,
        reason: session.reason.clone(),
    });
    others.sort_by_key(|session| (session.ends_at, session.id));
    let other = |session: &governance::break_glass::Session| OtherActiveSession {
        id: session.id,
        holder: roster.member_name(session.holder).to_owned(),
        ends_at: session.ends_at,
    };
    Ok(VisibleActiveSessions { mine, others: others.into_iter().map(other).collect() })
}
