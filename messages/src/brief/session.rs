//! Summarizes a break-glass session for emails and chat messages.

use super::format_timestamp;
use governance::Timestamp;
use governance::break_glass::Session;
use governance::event::EventKind;
use governance::organization::people::Roster;
use governance::organization::resources::Resources;
use governance::timing::time::day_in_words;
use governance::timing::zone::Tz;
use governance::wire::events::EventView;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionBrief {
    /// The holder's name.
    pub holder: String,
    /// The covered targets, each with its kind: "environment api / production, cluster eu-1".
    pub scope: String,
    pub started_at: Timestamp,
    /// The actual or scheduled end of the session.
    pub until: Timestamp,
}

impl SessionBrief {
    pub fn new(session: &Session, roster: &Roster, resources: &Resources) -> Self {
        let places = session.grant.scope.iter().map(|place| place.describe(resources));
        Self {
            holder: roster.member_name(session.holder).to_owned(),
            scope: places.collect::<Vec<_>>().join(", "),
            started_at: session.started_at,
            until: session.end_time(),
        }
    }

    /// Describes the event and identifies the session on one line: "Countersign marked the review of this session as
    /// overdue (Ana at cluster eu-1, 7 January 2026)". A start event's own headline already identifies the session.
    pub fn headline(&self, event: &EventView, zone: Tz) -> String {
        if event.kind == Some(EventKind::BreakGlassStarted) {
            return event.headline();
        }
        let day = day_in_words(self.started_at.with_timezone(&zone).date_naive());
        t!(brief.session_headline, event = event.headline(), holder = self.holder, scope = self.scope, day)
    }

    /// Returns an email subject with the event and the holder: "Break-glass review overdue: Ana".
    pub fn subject(&self, event: &EventView) -> String {
        let happened = event.title().unwrap_or(t!(brief.unreadable_event));
        if happened.starts_with(t!(brief.break_glass_prefix)) {
            format!("{happened}: {}", self.holder)
        } else {
            t!(brief.session_subject, event = happened, holder = self.holder)
        }
    }

    /// Returns the session's fields as label and value pairs.
    pub fn details(&self, zone: Tz) -> [(&'static str, String); 4] {
        [
            (t!(brief.started_by), self.holder.clone()),
            (t!(brief.covers), self.scope.clone()),
            (t!(brief.from), format_timestamp(self.started_at, zone)),
            (t!(brief.until), format_timestamp(self.until, zone)),
        ]
    }
}
