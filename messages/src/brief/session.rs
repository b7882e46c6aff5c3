//! A break-glass session in a few words.

use super::instant_in_words;
use governance::Timestamp;
use governance::break_glass::Session;
use governance::event::EventKind;
use governance::people::Roster;
use governance::resources::Directory;
use governance::time::day_in_words;
use governance::wire::events::EventView;
use governance::zone::Tz;

/// A break-glass session as a message tells of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionBrief {
    /// Whose it is, by name.
    pub holder: String,
    /// Where it holds, each place with its kind: "environment api / production, cluster eu-1".
    pub scope: String,
    pub started_at: Timestamp,
    /// When it ended, or ends by itself.
    pub until: Timestamp,
}

impl SessionBrief {
    /// A session as it is written down.
    pub fn of(session: &Session, roster: &Roster, directory: &Directory) -> Self {
        let places = session.grant.scope.iter().map(|place| place.in_words(directory));
        Self {
            holder: roster.member_name(session.holder).to_owned(),
            scope: places.collect::<Vec<_>>().join(", "),
            started_at: session.started_at,
            until: session.until(),
        }
    }

    /// What happened to it and which one it is, on one line: "Countersign marked the review of this session as
    /// overdue (Ana at cluster eu-1, 7 January 2026)". That it started says so itself.
    pub fn headline(&self, event: &EventView, zone: Tz) -> String {
        if event.kind == Some(EventKind::BreakGlassStarted) {
            return event.headline();
        }
        let day = day_in_words(self.started_at.with_timezone(&zone).date_naive());
        t!(brief.session_headline, event = event.headline(), holder = self.holder, scope = self.scope, day)
    }

    /// What happened to it and whose it is, in a few words: "Break-glass review overdue: Ana".
    pub fn subject(&self, event: &EventView) -> String {
        let happened = event.kind.map_or(t!(brief.unreadable_event), EventKind::title);
        if happened.starts_with(t!(brief.break_glass_prefix)) {
            format!("{happened}: {}", self.holder)
        } else {
            t!(brief.session_subject, event = happened, holder = self.holder)
        }
    }

    /// All of it, each with its label.
    pub fn facts(&self, zone: Tz) -> [(&'static str, String); 4] {
        [
            (t!(brief.started_by), self.holder.clone()),
            (t!(brief.covers), self.scope.clone()),
            (t!(brief.from), instant_in_words(self.started_at, zone)),
            (t!(brief.until), instant_in_words(self.until, zone)),
        ]
    }
}
