//! Requests and break-glass sessions in the few words that messages to people have of them: email and chat.

mod payload;
mod session;

pub use payload::{PayloadBrief, RequestedSession};
pub use session::SessionBrief;

use governance::Timestamp;
use governance::action::{Action, Risk};
use governance::evaluation::Need;
use governance::facts::Facts;
use governance::ids::RequestId;
use governance::markdown::{plain, words};
use governance::payload::Payload;
use governance::request::{Request, StateName, Verdict};
use governance::time::length_in_words;
use governance::zone::Tz;

/// A request as a message tells of it, at an instant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Brief {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    /// The action's name, as people read it.
    pub action_name: String,
    /// What the action does, to precede the name of the target.
    pub verb: String,
    /// How risky the action is.
    pub risk: Risk,
    /// The target in words; of a session that is asked for, where it is to hold.
    pub target: String,
    /// What its payload asks for, as far as that is known and can be said in a few words.
    pub payload: Option<PayloadBrief>,
    /// Who asks, by name.
    pub requester: String,
    /// The name of the API token through which it was opened, with its owner if that isn't the requester: "ci of deploy-bot".
    pub token: Option<String>,
    /// As it was written: no Markdown.
    pub reason: String,
    pub state: StateName,
    /// Whether break-glass let it through.
    pub bypassed: bool,
    /// What its enforced policies still need while it is pending.
    pub missing: Vec<Need>,
    /// Those who approved it, by name, in the order in which they did.
    pub approved_by: Vec<String>,
    /// Why it was rejected, in the reviewer's words, without the marks of Markdown; empty where they gave none.
    pub rejection: String,
    /// When it ends by itself, if it does.
    pub ends_at: Option<Timestamp>,
    /// The address of its page.
    pub url: String,
}

impl Brief {
    /// A request as it is at `now`. `payload` is what it carries; it can be left out, but for those of which
    /// [`PayloadBrief::needed_for`]. `token` is the name of the one through which it was opened. `base_url` has no slash at
    /// its end. Compares the payload with the current version, and looks for whether a change of policies weakens any, which
    /// may take a while.
    pub fn of(
        request: &Request,
        payload: Option<&Payload>,
        token: Option<String>,
        facts: &Facts,
        base_url: &str,
        now: Timestamp,
    ) -> Self {
        let roster = &facts.roster;
        let state = request.state_at(now);
        let of = |verdict: Verdict| request.reviews.iter().filter(move |review| review.verdict == verdict);
        let rejection = of(Verdict::Reject).next().map(|review| words(&review.comment));
        let verdicts = if state == StateName::Pending { request.verdicts(roster) } else { Vec::new() };
        let needs = request
            .enforced()
            .zip(&verdicts)
            .map(|(matched, verdict)| (matched.policy.template.name.as_str(), verdict.needs(&matched.policy, roster)));
        let payload = payload.and_then(|payload| PayloadBrief::of(request, payload, facts, now));
        let target = match &payload {
            Some(PayloadBrief::Session(session)) => session.scope.clone(),
            _ => request.target_name.clone(),
        };
        Self {
            id: request.id,
            number: request.number,
            action: request.action,
            action_name: request.definition.name.to_string(),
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
            missing: Need::all(needs),
            approved_by: of(Verdict::Approve).map(|review| review.name().in_words(roster)).collect(),
            rejection: rejection.unwrap_or_default(),
            ends_at: request.state.deadline().filter(|_| !state.is_final()),
            url: format!("{base_url}/approvals/{}", request.id),
        }
    }

    /// What it asks for, the same for as long as it is there: "Deploy api / production".
    pub fn headline(&self) -> String {
        format!("{} {}", self.verb, self.target)
    }

    /// Whether it asks for a break-glass session.
    pub fn asks_for_session(&self) -> bool {
        matches!(self.payload, Some(PayloadBrief::Session(_)))
    }

    /// Who asks: "El", "El, through the API token ci".
    pub fn who(&self) -> String {
        match &self.token {
            Some(token) => t!(brief.requester_with_token, requester = self.requester, token),
            None => self.requester.clone(),
        }
    }

    /// What became of it, to follow its number: "is approved", "has failed".
    pub const fn fate(&self) -> &'static str {
        match self.state {
            StateName::Approved if self.bypassed => t!(brief.bypassed),
            state => state.phrase(),
        }
    }

    /// How long it has until it ends by itself: "3 hours 20 minutes, until 7 January 2026, 15:20 UTC".
    pub fn time_left(&self, now: Timestamp, zone: Tz) -> Option<String> {
        let ends = self.ends_at.filter(|ends| *ends > now)?;
        Some(t!(brief.time_left, duration = length_in_words(ends - now), when = instant_in_words(ends, zone)))
    }
}

/// An instant as people of a time zone read it: "7 January 2026, 15:20 CET".
pub fn instant_in_words(at: Timestamp, zone: Tz) -> String {
    at.with_timezone(&zone).format("%-d %B %Y, %H:%M %Z").to_string()
}
