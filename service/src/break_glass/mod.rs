//! Break-glass operations (docs/rules.md, section 9). Every member can see the organization's sessions. Only people can
//! start, end and review them, never API tokens.

pub(crate) mod ending;
pub mod export;
mod filter;
mod follow_up;
mod limits;
mod list;
mod readiness;
mod review;
mod revoke;
mod running;
mod show;
mod start;
pub(crate) mod upkeep;

pub use filter::{Filter, SessionFilter};
pub use follow_up::finish_follow_up;
pub use limits::{limits, set_limits};
pub use list::{count, find, list};
pub use readiness::{Readiness, readiness};
pub use review::{check_review, review};
pub use revoke::revoke;
pub use running::{Mine, Other, Running, running};
pub use show::{AlertedMember, FollowUpOwner, Story, lapsing, show, story, waiting};
pub(crate) use start::begin;
pub use start::start;

use crate::store::break_glass::StoredSession;
use crate::store::{Tx, break_glass, requests, tokens};
use crate::{Caller, Error, System};
use governance::Facts;
use governance::ids::TokenId;
use governance::wire::Ref;
use governance::wire::break_glass::{SessionParts, SessionView};

fn in_person(caller: &Caller) -> Result<(), Error> {
    caller.in_person(t!(errors.use_break_glass))
}

/// Builds the caller's views of these sessions.
async fn views(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    kept: &[StoredSession],
    facts: &Facts,
) -> Result<Vec<SessionView>, Error> {
    let ids = || kept.iter().map(|kept| kept.session.id);
    let bypassed = break_glass::how_many(tx, ids()).await?;
    let mut skipped = break_glass::skipped(tx, caller.organization, bypassed.keys().copied()).await?;
    let named = kept.iter().flat_map(|kept| kept.session.grant.tokens.iter().copied());
    let names = tokens::names(tx, caller.organization, named).await?;
    let name = |id: &TokenId| Ref::new(id.0, names.get(id).cloned().unwrap_or_default());
    let view = |kept: &StoredSession| {
        let parts = SessionParts {
            session: &kept.session,
            review: kept.reviewed.as_ref().map(|review| (review.at, review.by, &review.account)),
            tokens: kept.session.grant.tokens.iter().map(name).collect(),
            bypassed: bypassed.get(&kept.session.id).copied().unwrap_or_default(),
            skipped: skipped.remove(&kept.session.id).unwrap_or_default(),
        };
        SessionView::of(parts, facts, caller.member, system.base_url(), system.now())
    };
    Ok(kept.iter().map(view).collect())
}

/// Builds the caller's view of one session, including the requests that it bypassed.
async fn view(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    kept: StoredSession,
    facts: &Facts,
) -> Result<SessionView, Error> {
    let bypassed = requests::of_session(tx, caller.organization, kept.session.id, system.now()).await?;
    let mut all = views(tx, system, caller, &[kept], facts).await?;
    let view = all.pop().ok_or_else(|| Error::internal("failed to build a session view"))?;
    Ok(view.with_bypasses(&bypassed))
}
