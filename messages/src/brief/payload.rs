//! What a request asks for in its payload, in words.

use chrono::TimeDelta;
use governance::Timestamp;
use governance::action::Action;
use governance::difference::telling_changes;
use governance::evaluation::Looks;
use governance::facts::Facts;
use governance::payload::Payload;
use governance::policy_file::Planned;
use governance::request::Request;
use governance::time::length_in_words;
use governance::wire::break_glass::SessionPayload;

/// How many looks comparing the changes of one request may take: it is told to many, while others wait.
const GLANCE: usize = 40_000;

/// How many changes are told of what others run.
const TELLING: usize = 5;

/// What a payload asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PayloadBrief {
    /// A break-glass session.
    Session(RequestedSession),
    /// Changes of policies and bindings, a line each: what changes, and whether that is weaker.
    Changes(Vec<String>),
    /// What is different from the current version, a line each, the most telling first: "image 1.5.0 → 1.5.1".
    Difference(Vec<String>),
}

/// A break-glass session that someone requests, in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestedSession {
    /// The actions that it is to cover: "release.deploy, release.rollback".
    pub actions: String,
    /// Where, each place with its kind: "environment api / production, cluster eu-1".
    pub scope: String,
    /// For how long: "30 minutes".
    pub length: String,
    /// The API tokens that it is to cover too, by name.
    pub tokens: Vec<String>,
}

impl PayloadBrief {
    /// Whether a brief of a request for this action needs the payload, whatever its size: Countersign runs it itself, and the
    /// action and the target do not say it all.
    pub const fn needed_for(action: Action) -> bool {
        matches!(action, Action::BreakGlassInitiate | Action::EnvironmentPolicyUpdate)
    }

    /// What a request with this payload asks for at `now`.
    pub(super) fn of(request: &Request, payload: &Payload, facts: &Facts, now: Timestamp) -> Option<Self> {
        if let Some(session) = SessionPayload::read(request.action, payload) {
            return Some(Self::Session(RequestedSession::of(session)));
        }
        if !Self::needed_for(request.action) {
            let lines = telling_changes(payload, TELLING);
            return (!lines.is_empty()).then_some(Self::Difference(lines));
        }
        let set = request.asked_changes(payload, now)?;
        let lines: Vec<String> = set.planned_within(facts, now, Looks::new(GLANCE)).iter().map(Planned::line).collect();
        (!lines.is_empty()).then_some(Self::Changes(lines))
    }
}

impl RequestedSession {
    fn of(SessionPayload { actions, scope, minutes, tokens }: SessionPayload) -> Self {
        let actions = actions.iter().map(|action| action.key());
        let scope = scope.iter().map(|place| place.in_words());
        Self {
            actions: actions.collect::<Vec<_>>().join(", "),
            scope: scope.collect::<Vec<_>>().join(", "),
            length: length_in_words(TimeDelta::minutes(minutes)),
            tokens: tokens.into_iter().map(|token| token.name).collect(),
        }
    }

    /// All of it: "release.deploy at environment api / production for 30 minutes, also through the API token ci".
    pub fn in_words(&self) -> String {
        let Self { actions, scope, length, tokens } = self;
        let tokens = match tokens.as_slice() {
            [] => String::new(),
            [token] => t!(brief.also_token, token),
            all => t!(brief.also_tokens, tokens = all.join(", ")),
        };
        t!(brief.requested_session, actions, scope, duration = length, tokens)
    }
}
