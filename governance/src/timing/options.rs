//! What a request can say besides its action, target, reason and payload: when it starts, its artifact and its tickets.
//!
//! If the planned start has passed, the request can run as soon as it's approved. So its page says that, as do Slack
//! and `countersign request show`.

use crate::Timestamp;
use crate::facts::Facts;
use crate::organization::action::Action;
use crate::organization::actor::Actor;
use crate::organization::resources::Target;
use crate::policy::TicketRule;
use crate::policy::ticket::{MAX_TICKET_CHARS, is_ticket_char};
use crate::support::fields::{FieldErrors, required_line};
use crate::support::sessions::{Session, is_holder_authorized};
use crate::timing::schedule::Period;
use crate::timing::start::{Coverage, MAX_WAIT};
use crate::timing::time::instant_in_words;
use crate::timing::written::WrittenTime;
use crate::timing::zone::Tz;
use chrono::{Days, SubsecRound, TimeDelta};
use serde::{Deserialize, Serialize};

/// The value of `notBefore` that stands for the next time at which all schedules are open.
pub const NEXT_WINDOW: &str = "next-window";

const MAX_ARTIFACT_CHARS: usize = 300;
const MAX_TICKETS: usize = 10;

/// The furthest that `notAfter` can be, which limits the search for the policies of the start period.
const MAX_END: TimeDelta = TimeDelta::days(60);

/// A request's options. They are approved with it, and never change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RequestOptions {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_before: Option<Timestamp>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_after: Option<Timestamp>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub artifact: Option<String>,
    /// The tickets that the request names, and those that its policies found in its reason. In capitals.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub tickets: Vec<String>,
}

impl RequestOptions {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the planned start, if it's after `now`.
    pub fn future_start(&self, now: Timestamp) -> Option<Timestamp> {
        self.not_before.filter(|start| *start > now)
    }

    /// Returns the period in which a request that is opened at `now` plans to start. Without `not_after`, that's only
    /// its planned start.
    pub(crate) fn start_period(&self, now: Timestamp) -> Option<Period> {
        let start = self.future_start(now);
        let end = self.not_after.or_else(|| Some(start? + TimeDelta::seconds(1)))?;
        Some(start.unwrap_or(now)..end)
    }

    /// Moves a deadline forward to `not_after`, because a request never runs late.
    pub(crate) fn limit(&self, deadline: Timestamp) -> Timestamp {
        self.not_after.map_or(deadline, |not_after| not_after.min(deadline))
    }

    /// Returns the first ticket that a rule accepts. The reason counts unless the request names a ticket that isn't
    /// in it.
    pub(crate) fn ticket_for(&self, rule: &TicketRule, reason: &str) -> Option<String> {
        let named = self.tickets.iter().find(|ticket| rule.find_in(ticket).as_ref() == Some(*ticket));
        let reason_counts = || self.tickets.iter().all(|ticket| reason.to_ascii_uppercase().contains(ticket));
        named.cloned().or_else(|| rule.find_in(reason).filter(|_| reason_counts()))
    }
}

/// The input format of [`RequestOptions`]. An empty text counts as left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct OptionsBody {
    pub not_before: Option<String>,
    pub not_after: Option<String>,
    pub artifact: Option<String>,
    pub ticket: Option<String>,
}

impl OptionsBody {
    /// Like [`Self::check`], for a request by this actor. A break-glass session that covers it skips schedules, so its
    /// next window is now.
    pub fn check_for(
        &self,
        by: &Actor,
        action: Action,
        target: &Target,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<RequestOptions, FieldErrors> {
        let is_covered =
            facts.sessions.covering(by, action, &[*target], &facts.resources, &facts.roster, now).is_some();
        let is_now = is_covered && self.asks_for_next_window();
        Self { not_before: self.not_before.clone().filter(|_| !is_now), ..self.clone() }
            .check(action, target, facts, now)
    }

    /// Returns the session for which a request opens despite a freeze by hand. It asks for the next window, and the
    /// session covers its action and target, but not its actor.
    pub fn session_to_await<'a>(
        &self,
        by: &Actor,
        action: Action,
        target: &Target,
        facts: &'a Facts,
        now: Timestamp,
    ) -> Option<&'a Session> {
        let (Facts { sessions, resources, roster, .. }, targets) = (facts, &[*target]);
        if !self.asks_for_next_window()
            || Coverage::new(facts, &[action], targets).freezes_since(Timestamp::MIN_UTC).is_empty()
            || sessions.covering(by, action, targets, resources, roster, now).is_some()
        {
            return None;
        }
        let covers = |session: &&Session| {
            is_holder_authorized(session, roster) && session.grant.covers(action, targets, resources)
        };
        sessions.active(now).filter(covers).max_by_key(|session| session.ends_at)
    }

    /// Like [`Self::check`], for a request that awaits a session. It has no planned start, and ends with the session.
    pub fn check_within(
        &self,
        session: &Session,
        action: Action,
        target: &Target,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<RequestOptions, FieldErrors> {
        let options = Self { not_before: None, ..self.clone() }.check(action, target, facts, now)?;
        Ok(RequestOptions { not_after: Some(options.limit(session.ends_at)), ..options })
    }

    fn asks_for_next_window(&self) -> bool {
        given(&self.not_before).is_some_and(|text| text.eq_ignore_ascii_case(NEXT_WINDOW))
    }

    /// Validates the options of a request that is opened at `now`, and resolves [`NEXT_WINDOW`].
    pub fn check(
        &self,
        action: Action,
        target: &Target,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<RequestOptions, FieldErrors> {
        let (mut errors, zone) = (FieldErrors::default(), facts.settings.timezone);
        let not_before = match given(&self.not_before) {
            None => Ok(None),
            Some(text) if text.eq_ignore_ascii_case(NEXT_WINDOW) => {
                let opening = Coverage::new(facts, &[action], &[*target]).next_opening(now);
                opening.map(|at| (at > now).then_some(at)).ok_or(t!(timing.no_next_window))
            }
            Some(text) => parse_instant(text, zone, Days::new(0), t!(timing.not_before_invalid)).map(Some),
        };
        let not_before = not_before.map_err(|why| errors.add("notBefore", why)).unwrap_or_default();
        if let Some(start) = not_before.filter(|start| *start > now + MAX_WAIT) {
            errors.add(
                "notBefore",
                t!(timing.start_too_far, start = instant_in_words(start, zone), days = MAX_WAIT.num_days()),
            );
        }
        let not_after =
            given(&self.not_after).map(|text| parse_instant(text, zone, Days::new(1), t!(timing.not_after_invalid)));
        let not_after = not_after.transpose().map_err(|why| errors.add("notAfter", why)).unwrap_or_default();
        let start = not_before.map_or(now, |start| start.max(now));
        if not_after.is_some_and(|end| end <= now) {
            errors.add("notAfter", t!(timing.end_in_past));
        } else if not_after.is_some_and(|end| end <= start) {
            errors.add("notAfter", t!(timing.end_before_start, start = instant_in_words(start, zone)));
        } else if not_after.is_some_and(|end| end > now + MAX_END) {
            errors.add("notAfter", t!(timing.end_too_far, days = MAX_END.num_days()));
        }
        let artifact =
            given(&self.artifact).map(|text| required_line(&mut errors, "artifact", text, MAX_ARTIFACT_CHARS));
        let tickets = check_tickets(given(&self.ticket).unwrap_or_default(), &mut errors);
        errors.or(RequestOptions { not_before, not_after, artifact, tickets })
    }
}

fn given(text: &Option<String>) -> Option<&str> {
    text.as_deref().map(str::trim).filter(|text| !text.is_empty())
}

/// Parses a planned or stated time, to the second. Refuses one that the clocks of `zone` skip.
pub(crate) fn parse_instant(
    text: &str,
    zone: Tz,
    days_later: Days,
    invalid: &'static str,
) -> Result<Timestamp, &'static str> {
    let written = WrittenTime::parse(text).ok_or(invalid)?;
    if written.is_skipped_in(zone) {
        return Err(t!(timing.time_skipped));
    }
    Ok(written.instant(zone, days_later).trunc_subsecs(0))
}

fn check_tickets(text: &str, errors: &mut FieldErrors) -> Vec<String> {
    let words = text.split([',', ' ']).filter(|word| !word.is_empty());
    let tickets: Vec<String> = words.take(MAX_TICKETS + 1).map(str::to_ascii_uppercase).collect();
    let is_valid = |ticket: &String| ticket.len() <= MAX_TICKET_CHARS && ticket.chars().all(is_ticket_char);
    if tickets.len() > MAX_TICKETS || !tickets.iter().all(is_valid) {
        errors.add("ticket", t!(timing.tickets_invalid, most = MAX_TICKETS));
    }
    tickets
}
