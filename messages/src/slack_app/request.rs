//! Direct messages about a request. Each is built from the request's current state, also for an update.

use super::blocks::{actions, button, context, header, link_section, markup, plain, section};
use super::interaction::{APPROVE, REJECT};
use super::{ButtonTarget, DirectMessage};
use crate::brief::{PayloadBrief, RequestBrief, TimingBrief, format_timestamp, option_details};
use crate::outgoing::event_text::shorten_list;
use crate::outgoing::slack::{MAX_FIELDS, MAX_SECTION_CHARS, link};
use governance::organization::action::Risk;
use governance::payloads::change_summary::ChangeSummary;
use governance::payloads::danger::{Assessment, Doubt};
use governance::request::{ChatObstacle, StateName, Verdict};
use governance::support::visible::one_line;
use governance::timing::options::RequestOptions;
use governance::timing::zone::Tz;
use governance::wire::accounts::OrganizationRef;
use serde_json::{Value, json};

// These limits keep a message well below 12,000 characters, beyond which updates fail.
const MAX_CHANGES: usize = 8;
const MAX_CHANGE_CHARS: usize = 250;
const MAX_QUOTE_CHARS: usize = 600;
const MAX_DETAIL_CHARS: usize = 500;

/// The lines of a summary besides its changes: a rejection, later runs, the base, the headline, "and 2 more" and a note.
const SUMMARY_FRAME_LINES: usize = 6;

/// Sets the changes that a direct message lists, and returns whether they include every danger. `summary` is `None`
/// if the request has none, or if the organization keeps changes out of messages.
pub fn describe_changes(request: &mut RequestBrief, assessment: Assessment, summary: Option<&ChangeSummary>) -> bool {
    match (&request.payload, summary) {
        (Some(PayloadBrief::Session(session)), _) => session.describe().chars().count() < MAX_DETAIL_CHARS - 20,
        // A line says that a policy changes, but not all of how.
        (Some(PayloadBrief::Changes(_)), _) => false,
        (_, Some(summary)) => {
            let lines = summary.to_text(MAX_CHANGES);
            request.payload = (!lines.is_empty()).then_some(PayloadBrief::Difference(lines));
            // A harmless payload says nothing about an action that Countersign runs itself, such as a deletion.
            assessment.doubt != Some(Doubt::NotRead) && summary.shows_all_dangers(MAX_CHANGES, MAX_CHANGE_CHARS)
        }
        (_, None) if assessment == Assessment::NO_PAYLOAD => {
            request.payload = Some(PayloadBrief::Difference(vec![t!(slack_app.no_payload).to_owned()]));
            true
        }
        (_, None) => assessment.dangers.is_empty() && assessment.doubt.is_none(),
    }
}

/// The ways in which the reader of a message can decide.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    pub target: ButtonTarget,
    pub is_linked: bool,
    /// The reason why the reader can't approve in Slack, if any.
    pub obstacle: Option<ChatObstacle>,
    pub can_reject: bool,
}

/// The reason for a message about a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestNews {
    /// The request needs the reader's approval, for the reason `why`.
    Needed { why: Option<String>, decision: Decision },
    /// The request needed the reader earlier. `verdict` is their own, if they gave one.
    NoLongerNeeded { verdict: Option<Verdict>, rejected_by: Option<String> },
    /// A notification that needs no decision, with the text that someone wrote.
    Update { sentence: String, quote: Option<String> },
}

#[derive(Clone, Debug)]
pub struct RequestMessage<'a> {
    pub request: &'a RequestBrief,
    pub options: &'a RequestOptions,
    /// The number of files and folders that the approval covers besides the payload.
    pub bound_files: usize,
    pub news: RequestNews,
    pub organization: &'a OrganizationRef,
    pub zone: Tz,
    pub public_url: &'a str,
}

/// The parts of a message that concern the request's job.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct JobBrief {
    /// The bound command, if the message can show it.
    pub command: Option<String>,
    /// The run at its code host, if no job is waiting for the approved request.
    pub rerun_url: Option<String>,
}

impl RequestMessage<'_> {
    pub fn render(&self, timing: &TimingBrief, job: &JobBrief) -> DirectMessage {
        let request = self.request;
        let state_phrase = if timing.is_waiting { t!(brief.approved_and_waiting) } else { request.state_phrase() };
        let (phrase, sentence, quote) = match &self.news {
            RequestNews::Needed { why, .. } => (t!(email.needs_you), why.clone(), None),
            RequestNews::NoLongerNeeded { verdict, rejected_by } => {
                let is_pending = request.state == StateName::Pending;
                let sentence = match (verdict, rejected_by) {
                    (Some(Verdict::Reject), _) => t!(slack_app.you_rejected).to_owned(),
                    (_, Some(name)) => t!(slack_app.rejected_by, name),
                    (Some(Verdict::Approve), None) => t!(slack_app.you_approved).to_owned(),
                    (None, None) => t!(slack_app.no_action_needed).to_owned(),
                };
                (if is_pending { t!(email.no_longer_needs_you) } else { state_phrase }, Some(sentence), None)
            }
            RequestNews::Update { sentence, quote } => (state_phrase, Some(sentence.clone()), quote.as_deref()),
        };
        let prefix = if request.is_break_glass_request() { t!(chat.break_glass_prefix) } else { "" };
        let title = format!("{prefix}#{} {phrase}: {}", request.number, request.headline());
        let quote = Some(quote.unwrap_or(&request.rejection_comment)).filter(|quote| !quote.trim().is_empty());

        let mut blocks = vec![header(&title)];
        blocks.extend(sentence.as_ref().map(|sentence| section(&plain(sentence, MAX_DETAIL_CHARS))));
        blocks.extend(quote.map(|comment| section(&plain(&t!(slack_app.quote, comment), MAX_QUOTE_CHARS))));
        blocks.extend(field_sections(timing.waits.iter().cloned()));
        if !matches!(self.news, RequestNews::Update { .. }) {
            blocks.extend(self.subject_blocks(job));
        }
        blocks.extend(job.rerun_url.as_ref().map(|url| link_section(t!(slack_app.rerun_job), url)));
        if let RequestNews::Needed { decision, .. } = &self.news {
            blocks.extend(self.decision_blocks(decision));
        } else {
            blocks.push(link_section(t!(brief.open_request), &request.url));
        }
        let ends = request.ends_at.map(|ends| t!(chat.expires_on, when = format_timestamp(ends, self.zone)));
        let footer: Vec<_> = [Some(self.organization.name.clone()), ends].into_iter().flatten().collect();
        blocks.push(context(&plain(&footer.join("  ·  "), MAX_DETAIL_CHARS)));

        let line = match &self.news {
            RequestNews::Needed { .. } => t!(slack_app.short_needed, title, requester = request.requester_label()),
            _ => format!("{title}. {}", sentence.unwrap_or_default()),
        };
        DirectMessage::new(&line, (t!(brief.open_request), &request.url), blocks)
    }

    /// Says who requests what, and why. The changes stand above the reason, so that a reason can't pose as them.
    fn subject_blocks(&self, job: &JobBrief) -> Vec<Value> {
        let request = self.request;
        let bound = (self.bound_files > 0)
            .then(|| (t!(slack_app.also_covers), t!(slack_app.bound_files, count = self.bound_files)));
        let options = option_details(self.options, self.zone);
        let mut blocks = field_sections(request.details().into_iter().chain(options).chain(bound));
        blocks.extend(
            job.command.as_ref().map(|command| section(&plain(&t!(slack_app.command, command), MAX_SECTION_CHARS))),
        );
        if let Some(payload) = request.payload.as_ref().filter(|payload| !matches!(payload, PayloadBrief::Session(_))) {
            let (changes, commits) = payload.split_lines();
            let (shown, more) = shorten_list(changes, MAX_CHANGES + SUMMARY_FRAME_LINES);
            let bullet = |line: &String| format!("• {}", one_line(line, MAX_CHANGE_CHARS));
            let list: Vec<_> = shown.iter().map(bullet).chain(more).chain(commits.iter().map(bullet)).collect();
            blocks.extend([
                section(&markup(t!(slack_app.changes))),
                section(&plain(&list.join("\n"), MAX_SECTION_CHARS)),
            ]);
        }
        if !request.reason.is_empty() {
            blocks.extend([section(&markup(t!(chat.reason))), section(&plain(&request.reason, MAX_QUOTE_CHARS))]);
        }
        blocks
    }

    fn decision_blocks(&self, decision: &Decision) -> Vec<Value> {
        let (request, value) = (self.request, json!(decision.target).to_string());
        let mut buttons = Vec::new();
        if decision.is_linked && decision.obstacle.is_none() {
            let label = t!(slack_app.approve, number = request.number);
            let mut approve = button(APPROVE, &label, &value);
            approve["style"] = "primary".into();
            if request.risk == Risk::Critical {
                approve["confirm"] = json!({
                    "title": plain(t!(slack_app.confirm_title), 100),
                    "text": plain(&t!(slack_app.confirm_text, request = request.headline()), 300),
                    "confirm": plain(&label, 30),
                    "deny": plain(t!(slack_app.cancel), 30),
                });
            }
            buttons.push(approve);
        }
        if decision.is_linked && decision.can_reject {
            buttons.push(button(REJECT, t!(slack_app.reject), &value));
        }
        let decide = link(t!(slack_app.decide), &request.url);
        let note = match decision.obstacle {
            Some(obstacle) => format!("{} {decide}", obstacle.sentence()),
            None if decision.is_linked => link(t!(brief.open_request), &request.url),
            None => {
                let account = link(t!(slack_app.link_label), &format!("{}/account#slack", self.public_url));
                t!(slack_app.not_linked, decide, account)
            }
        };
        let buttons = (!buttons.is_empty()).then(|| actions(&buttons));
        std::iter::once(section(&markup(&note))).chain(buttons).collect()
    }
}

fn field_sections(details: impl Iterator<Item = (&'static str, String)>) -> Vec<Value> {
    let field = |(label, text): (&str, String)| {
        plain(&format!("{label}: {}", one_line(&text, MAX_DETAIL_CHARS)), MAX_DETAIL_CHARS)
    };
    let fields: Vec<_> = details.map(field).collect();
    fields.chunks(MAX_FIELDS).map(|fields| json!({ "type": "section", "fields": fields })).collect()
}
