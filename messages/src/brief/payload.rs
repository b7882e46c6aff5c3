//! Summarizes a request's payload.

use chrono::TimeDelta;
use governance::Timestamp;
use governance::authoring::policy_file::Planned;
use governance::evaluation::SearchBudget;
use governance::facts::Facts;
use governance::organization::action::Action;
use governance::payloads::change_summary::ChangeSummary;
use governance::payloads::payload::Payload;
use governance::request::Request;
use governance::timing::time::length_in_words;
use governance::wire::break_glass::SessionPayload;

/// The maximum number of [`SearchBudget`] steps for deciding whether a request's policy changes weaken approvals. Far
/// below the default, because a slow summary delays the emails and chat messages queued behind it.
const COMPARISON_BUDGET: usize = 40_000;

/// The maximum number of changes in [`PayloadBrief::Difference`].
const MAX_DIFFERENCES: usize = 5;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PayloadBrief {
    Session(RequestedSession),
    /// Changes to policies and bindings, one per line, with whether each weakens approvals.
    Changes(Vec<String>),
    /// The lines of a [`ChangeSummary`], dangers first: "Destroys 1, changes 2", "image 1.5.0 → 1.5.1". A release's
    /// commits follow after an empty line.
    Difference(Vec<String>),
}

/// A requested break-glass session, formatted for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestedSession {
    /// The covered actions: "release.deploy, release.rollback".
    pub actions: String,
    /// The covered targets, each with its kind: "environment api / production, cluster eu-1".
    pub scope: String,
    /// The formatted duration: "30 minutes".
    pub length: String,
    /// The names of the API tokens that the session also covers.
    pub tokens: Vec<String>,
}

impl PayloadBrief {
    /// Returns whether the summary needs the payload itself. That's the case for break-glass and policy
    /// changes, where the action and target alone don't say what is requested.
    pub const fn is_required_for(action: Action) -> bool {
        matches!(action, Action::BreakGlassInitiate | Action::EnvironmentPolicyUpdate)
    }

    /// Lists a summary below lines such as "Since #35, the last deployment:", each of which takes a change's place.
    /// Returns `None` if there is nothing to list.
    pub fn from_summary_below(headings: Vec<String>, summary: Option<&ChangeSummary>) -> Option<Self> {
        let lines = summary.map(|summary| summary.to_text(MAX_DIFFERENCES.saturating_sub(headings.len())));
        Self::with_headings(lines.filter(|lines| !lines.is_empty()).map(Self::Difference), headings)
    }

    /// Puts lines above the changes of a summary.
    pub fn with_headings(brief: Option<Self>, headings: Vec<String>) -> Option<Self> {
        match brief {
            Some(Self::Difference(lines)) => Some(Self::Difference([headings, lines].concat())),
            None if !headings.is_empty() => Some(Self::Difference(headings)),
            other => other,
        }
    }

    /// Puts a release's commits below its changes, so that a limit on length never cuts a danger for them.
    pub fn with_commits(brief: Option<Self>, commits: Vec<String>) -> Option<Self> {
        match brief {
            Some(Self::Difference(lines)) if !commits.is_empty() => {
                Some(Self::Difference([lines, vec![String::new()], commits].concat()))
            }
            other => other,
        }
    }

    /// Returns the lines about the changes, and those about the commits. A session has neither.
    pub(crate) fn split_lines(&self) -> (&[String], &[String]) {
        let lines: &[String] = match self {
            Self::Session(_) => &[],
            Self::Changes(lines) | Self::Difference(lines) => lines,
        };
        match lines.iter().position(String::is_empty) {
            Some(gap) => (&lines[..gap], &lines[gap + 1..]),
            None => (lines, &[]),
        }
    }

    /// Summarizes a requested session or policy change as of `now`. Returns `None` if there is nothing to list.
    pub(super) fn from_payload(request: &Request, payload: &Payload, facts: &Facts, now: Timestamp) -> Option<Self> {
        if let Some(session) = SessionPayload::read(request.action, payload) {
            return Some(Self::Session(RequestedSession::from_payload(session)));
        }
        let set = request.requested_changes(payload, now)?;
        let lines: Vec<String> =
            set.planned_within(facts, now, SearchBudget::new(COMPARISON_BUDGET)).iter().map(Planned::line).collect();
        (!lines.is_empty()).then_some(Self::Changes(lines))
    }
}

impl RequestedSession {
    fn from_payload(SessionPayload { actions, scope, minutes, tokens, .. }: SessionPayload) -> Self {
        let actions = actions.iter().map(|action| action.key());
        let scope = scope.iter().map(|place| place.describe());
        Self {
            actions: actions.collect::<Vec<_>>().join(", "),
            scope: scope.collect::<Vec<_>>().join(", "),
            length: length_in_words(TimeDelta::minutes(minutes)),
            tokens: tokens.into_iter().map(|token| token.name).collect(),
        }
    }

    /// Describes the session: "release.deploy at environment api / production for 30 minutes, also through the API
    /// token ci".
    pub fn describe(&self) -> String {
        let Self { actions, scope, length, tokens } = self;
        let tokens = match tokens.as_slice() {
            [] => String::new(),
            [token] => t!(brief.also_token, token),
            all => t!(brief.also_tokens, tokens = all.join(", ")),
        };
        t!(brief.requested_session, actions, scope, duration = length, tokens)
    }
}
