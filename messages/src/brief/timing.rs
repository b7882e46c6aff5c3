//! Says when a request runs, and what holds it.

use super::format_timestamp;
use governance::timing::options::RequestOptions;
use governance::timing::zone::Tz;
use governance::{Facts, Request, StateName, Timestamp, Violation};

/// Each reason gets a field of its own, so that a long one can't hide the next.
const MAX_REASONS: usize = 4;

/// A request's options and waits, as labels and values for chat messages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TimingBrief {
    pub(crate) options: Vec<(&'static str, String)>,
    pub(crate) waits: Vec<(&'static str, String)>,
    /// Whether the request is approved, and can't run yet.
    pub(crate) is_waiting: bool,
}

impl TimingBrief {
    pub fn new(request: &Request, facts: &Facts, now: Timestamp) -> Self {
        let (state, zone) = (request.state_at(now), facts.settings.timezone);
        let mut waits = Vec::from_iter(request.late_start_warning(facts, now).map(|late| (t!(brief.late), late)));
        let start = state.is_open().then(|| request.earliest_start(facts, now)).filter(|start| start.must_wait());
        if let Some(start) = &start {
            let at = start.at.map_or_else(|| t!(brief.start_unknown).to_owned(), |at| format_timestamp(at, zone));
            let label = if state == StateName::Pending { t!(brief.will_wait) } else { t!(brief.waits) };
            let mut reasons: Vec<&Violation> = start.reasons.iter().collect();
            reasons.sort_by_key(|reason| (reason.is_wait(), reason.until.is_some()));
            waits.push((t!(brief.earliest_start), at));
            waits.extend(reasons.iter().take(MAX_REASONS).map(|reason| (label, describe(reason))));
            let more = reasons.len().saturating_sub(MAX_REASONS);
            waits.extend((more > 0).then(|| (label, t!(chat.and_more, count = more))));
        }
        let is_waiting = state == StateName::Approved && start.is_some();
        Self { options: option_details(&request.options_in_effect(), zone), waits, is_waiting }
    }

    pub(crate) fn details(&self) -> impl Iterator<Item = (&'static str, String)> {
        self.options.iter().chain(&self.waits).cloned()
    }
}

/// Leaves out a reason that names an artifact's URL, which can hold a secret.
fn describe(reason: &Violation) -> String {
    let can_name_url = reason.message.contains('?') || reason.message.contains("://");
    match &reason.policy {
        Some(policy) if reason.code == "not-promoted" && can_name_url => t!(brief.not_promoted, policy),
        _ => reason.message.clone(),
    }
}

pub(crate) fn option_details(options: &RequestOptions, zone: Tz) -> Vec<(&'static str, String)> {
    let RequestOptions { not_before, not_after, tickets, artifact: _ } = options;
    let details = [
        options.artifact_for_chat().map(|name| (t!(brief.artifact), name.to_owned())),
        not_before.map(|at| (t!(brief.planned_start), format_timestamp(at, zone))),
        not_after.map(|at| (t!(brief.latest_start), format_timestamp(at, zone))),
        (!tickets.is_empty()).then(|| (t!(brief.ticket), tickets.join(", "))),
    ];
    details.into_iter().flatten().collect()
}
