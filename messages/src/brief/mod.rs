//! Summaries of requests and break-glass sessions, for emails and chat messages.

mod payload;
mod session;
mod timing;

pub use payload::{PayloadBrief, RequestedSession};
pub use session::SessionBrief;
pub use timing::TimingBrief;
pub(crate) use timing::option_details;

use chrono::Offset;
use governance::Timestamp;
use governance::evaluation::GroupedNeed;
use governance::facts::Facts;
use governance::ids::RequestId;
use governance::organization::action::{Action, Risk};
use governance::payloads::payload::Payload;
use governance::request::Review;
use governance::request::{Request, StateName, Verdict};
use governance::support::markdown::{plain, strip_markdown};
use governance::timing::time::length_in_words;
use governance::timing::zone::{Tz, offset_in_words};
use governance::wire::requests::request_url;

/// A summary of a request at one point in time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestBrief {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    pub action_name: String,
    /// The verb phrase that precedes the target's name in a headline.
    pub verb: String,
    pub risk: Risk,
    /// The target's name, or the scope for a break-glass request.
    pub target: String,
    /// A summary of the payload, if one is available.
    pub payload: Option<PayloadBrief>,
    /// The requester's name.
    pub requester: String,
    /// The name of the API token that opened the request, with its owner if that isn't the requester: "ci of
    /// deploy-bot".
    pub token: Option<String>,
    /// The reason as plain text, not Markdown.
    pub reason: String,
    pub state: StateName,
    /// Whether break-glass bypassed the approvals.
    pub bypassed: bool,
    /// The approvals that enforced policies still need. Empty unless the request is pending.
    pub missing: Vec<GroupedNeed>,
    /// The approvers' names, in the order of their approvals.
    pub approved_by: Vec<String>,
    /// The rejecting reviewer's comment, with Markdown stripped. Empty if there is none.
    pub rejection_comment: String,
    /// The request's deadline, if it has one.
    pub ends_at: Option<Timestamp>,
    pub url: String,
}

impl RequestBrief {
    /// Summarizes a request as of `now`. `payload` can be `None` unless [`PayloadBrief::is_required_for`] returns true.
    /// `token` is the name of the API token that opened the request. `base_url` has no trailing slash.
    ///
    /// Can be slow, because it checks whether policy changes weaken a policy.
    pub fn new(
        request: &Request,
        payload: Option<&Payload>,
        token: Option<String>,
        facts: &Facts,
        base_url: &str,
        now: Timestamp,
    ) -> Self {
        let pool = request.approver_pool(&facts.roster);
        let roster = pool.roster();
        let state = request.state_at(now);
        let reviews_with = |verdict: Verdict| request.reviews.iter().filter(move |review| review.verdict == verdict);
        let rejection = reviews_with(Verdict::Reject).next().map(|review| strip_markdown(&review.comment));
        // Who counted for a finished request was decided then, and not by today's members.
        let counts = |review: &&Review| {
            !state.is_open()
                || request.enforced().any(|one| pool.eligibility(&one.policy, review.attribution()).is_eligible())
        };
        let needs_approvals = state == StateName::Pending && !request.awaits_break_glass();
        let verdicts = if needs_approvals { request.verdicts(roster) } else { Vec::new() };
        let needs = request.enforced().zip(&verdicts).map(|(matched, verdict)| {
            (matched.policy.template.name.as_str(), verdict.describe_missing(&matched.policy, roster))
        });
        let payload = payload.and_then(|payload| PayloadBrief::from_payload(request, payload, facts, now));
        let target = match &payload {
            Some(PayloadBrief::Session(session)) => session.scope.clone(),
            _ => request.target_name.clone(),
        };
        Self {
            id: request.id,
            number: request.number,
            action: request.action,
            action_name: request.definition.short_name().to_owned(),
            verb: request.definition.verb.to_string(),
            risk: request.definition.risk,
            target,
            payload,
            requester: roster.member_name(request.requester).to_owned(),
            token: token.map(|name| match request.opened_for_requester_by() {
                Some(owner) => t!(brief.token_of, token = name, owner = roster.member_name(owner)),
                None => name,
            }),
            reason: plain(&request.reason),
            state,
            bypassed: request.session.is_some(),
            missing: GroupedNeed::from_policies(needs),
            approved_by: reviews_with(Verdict::Approve)
                .filter(counts)
                .map(|review| review.attribution().describe(roster))
                .collect(),
            rejection_comment: rejection.unwrap_or_default(),
            ends_at: request.state.deadline().filter(|_| !state.is_final()),
            url: request_url(base_url, request.id),
        }
    }

    /// Returns the action and target, which stay the same for the request's lifetime: "Deploy api / production".
    pub fn headline(&self) -> String {
        format!("{} {}", self.verb, self.target)
    }

    pub fn is_break_glass_request(&self) -> bool {
        matches!(self.payload, Some(PayloadBrief::Session(_)))
    }

    /// Names the requester and any token: "El", "El, through the API token ci".
    pub fn requester_label(&self) -> String {
        match &self.token {
            Some(token) => t!(brief.requester_with_token, requester = self.requester, token),
            None => self.requester.clone(),
        }
    }

    /// Returns the request's fields for chat messages, as label and value pairs.
    pub fn details(&self) -> Vec<(&'static str, String)> {
        let mut pairs = vec![
            (t!(brief.requested_by), self.requester_label()),
            (t!(brief.action), format!("{} ({})", self.action_name, self.action.key())),
            (t!(brief.target), self.target.clone()),
            (t!(brief.risk), self.risk.into_str().to_owned()),
        ];
        if let Some(PayloadBrief::Session(session)) = &self.payload {
            pairs.push((t!(brief.session), session.describe()));
        }
        if !self.approved_by.is_empty() {
            pairs.push((t!(brief.approved_by), self.approved_by.join(", ")));
        }
        pairs
    }

    /// Returns the state as a phrase that follows the request's number: "is approved", "has failed".
    pub const fn state_phrase(&self) -> &'static str {
        match self.state {
            StateName::Approved if self.bypassed => t!(brief.bypassed),
            state => state.phrase(),
        }
    }

    /// Formats the time until the deadline: "3 hours 20 minutes, until 7 January 2026, 15:20 UTC".
    pub fn time_left(&self, now: Timestamp, zone: Tz) -> Option<String> {
        let ends = self.ends_at.filter(|ends| *ends > now)?;
        Some(t!(brief.time_left, duration = length_in_words(ends - now), when = format_timestamp(ends, zone)))
    }
}

/// Formats a timestamp in a time zone: "7 January 2026, 15:20 UTC+1".
pub fn format_timestamp(at: Timestamp, zone: Tz) -> String {
    let local = at.with_timezone(&zone);
    format!("{} {}", local.format("%-d %B %Y, %H:%M"), offset_in_words(local.offset().fix().local_minus_utc()))
}
