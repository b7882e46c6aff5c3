//! Recording what ran while Countersign was unavailable, as a session that has already ended. It bypasses nothing.

use super::{Grant, Session, SessionEnd, SessionTransition};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::Facts;
use crate::ids::{BreakGlassSessionId, MemberId, RequestId};
use crate::support::fields::FieldErrors;
use crate::support::sessions::StatedPeriod;
use crate::timing::options::parse_instant;
use crate::timing::zone::Tz;
use chrono::Days;

impl StatedPeriod {
    /// Reads two times in the past. A time without an offset is local to `zone`.
    pub fn check(from: &str, until: &str, zone: Tz, now: Timestamp) -> Result<Self, FieldErrors> {
        let mut errors = FieldErrors::default();
        let mut read = |field: &str, text: &str| {
            let at = parse_instant(text.trim(), zone, Days::new(0), t!(break_glass.time_invalid));
            // A day alone would be recorded as its midnight.
            let at = if text.contains(':') { at } else { Err(t!(break_glass.time_invalid)) };
            let past = at.and_then(|at| if at <= now { Ok(at) } else { Err(t!(break_glass.time_in_future)) });
            past.map_err(|why| errors.add(field, why)).ok()
        };
        let (Some(from), Some(until)) = (read("from", from), read("until", until)) else { return Err(errors) };
        if until < from {
            errors.add("until", t!(break_glass.end_before_start));
        }
        errors.or(Self { from, until })
    }
}

impl Session {
    /// Creates a session that starts and ends at `at`, so that the time for its review begins now.
    pub fn record_later(
        id: BreakGlassSessionId,
        grant: Grant,
        holder: MemberId,
        (request, number): (RequestId, u64),
        reason: &str,
        facts: &Facts,
        at: Timestamp,
    ) -> SessionTransition {
        let end = Some(SessionEnd { at, revoked: None, review_due: at + facts.settings.break_glass.review_due });
        let session = Self { id, holder, request, grant, reason: reason.to_owned(), started_at: at, ends_at: at, end };
        let started = session.start_detail(reason, number, &facts.resources);
        let name = facts.roster.member_name(holder);
        let step = SessionTransition::new(session, name, Actor::member(holder), at, started);
        step.with_event(name, Actor::System, at, EventDetail::BreakGlassExpired { seconds: 0 })
    }
}
