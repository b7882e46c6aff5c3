//! Break-glass operations (docs/reference/rules.md, section 9). Every member can see the organization's sessions. Only people can
//! start, end and review them, never API tokens.

mod add;
mod can_freeze;
pub(crate) mod ending;
pub mod export;
mod filter;
mod follow_up;
mod initiators;
mod let_through;
mod limits;
mod list;
mod readiness;
mod record;
mod request;
mod review;
mod revoke;
mod running;
mod show;
mod start;
pub(crate) mod upkeep;
mod waiting;

pub use add::add_to_session;
pub use can_freeze::can_freeze;
pub(crate) use ending::end_sessions_before_restore;
pub use filter::{BreakGlassFilter, SessionFilter};
pub use follow_up::finish_follow_up;
pub use initiators::initiators;
pub(crate) use let_through::find_offer;
pub use let_through::{LetThroughOffer, let_through, offer};
pub use limits::{limits, set_limits};
pub use list::{count, list};
pub use readiness::{Readiness, readiness};
pub use record::record_later;
pub(crate) use request::run_request;
pub use review::{check_review, review};
pub use revoke::revoke;
pub use running::{OtherActiveSession, OwnActiveSession, VisibleActiveSessions, active_sessions};
pub use show::{
    AlertedMember, FollowUpOwner, SessionDetails, details, pending_starts, requests_expiring_on_end, show, show_all,
};
pub use start::start;
pub use waiting::waiting_requests;

use crate::store::break_glass::StoredSession;
use crate::store::identity::tokens;
use crate::store::{Tx, break_glass, requests};
use crate::{Caller, Error, System};
use governance::Facts;
use governance::break_glass::Session;
use governance::ids::TokenId;
use governance::wire::Ref;
use governance::wire::break_glass::{SessionParts, SessionView};

fn reject_api_token(caller: &Caller) -> Result<(), Error> {
    caller.require_in_person(t!(errors.use_break_glass))
}

/// Builds the caller's views of these sessions.
async fn session_views(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    stored: &[StoredSession],
    facts: &Facts,
) -> Result<Vec<SessionView>, Error> {
    let ids = || stored.iter().map(|stored| stored.session.id);
    let bypassed = break_glass::count_bypassed_requests(tx, ids()).await?;
    let mut skipped = break_glass::load_skipped(tx, caller.organization, bypassed.keys().copied()).await?;
    let requesters = break_glass::bypassed_requesters(tx, bypassed.keys().copied()).await?;
    let token_ids = stored.iter().flat_map(|stored| stored.session.grant.tokens.iter().copied());
    let names = tokens::names(tx, caller.organization, token_ids).await?;
    let name = |id: &TokenId| Ref::new(id.0, names.get(id).cloned().unwrap_or_default());
    let view = |stored: &StoredSession| {
        let parts = SessionParts {
            session: &stored.session,
            review: stored.review.as_ref().map(|review| (review.reviewed_at, review.reviewer, &review.report)),
            tokens: stored.session.grant.tokens.iter().map(name).collect(),
            bypassed: bypassed.get(&stored.session.id).copied().unwrap_or_default(),
            recorded_later: stored.recorded_later.clone(),
            skipped: skipped.remove(&stored.session.id).unwrap_or_default(),
        };
        let view = SessionView::new(parts, facts, caller.member, system.base_url(), system.now());
        let requesters = requesters.get(&stored.session.id).map_or(&[][..], Vec::as_slice);
        let is_uninvolved = !Session::involves(caller.member, requesters, &facts.roster);
        SessionView { can_review: view.can_review && is_uninvolved, ..view }
    };
    Ok(stored.iter().map(view).collect())
}

/// Builds the caller's view of one session, including the requests that it bypassed.
async fn session_view(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    stored: StoredSession,
    facts: &Facts,
) -> Result<SessionView, Error> {
    let bypassed = requests::for_session(tx, caller.reader(), stored.session.id, system.now()).await?;
    let mut all = session_views(tx, system, caller, &[stored], facts).await?;
    let view = all.pop().ok_or_else(|| Error::internal("failed to build a session view"))?;
    Ok(view.with_bypasses(&bypassed))
}
