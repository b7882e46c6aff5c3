//! Shows a request on a terminal with all that its page tells an approver.

use super::human::{FurtherLines, print_with, without_advice};
use crate::client::{CliFailure, Client};
use crate::output::{DIM, GREEN, RED, YELLOW, reveal_controls, sanitize};
use crate::progress::change_lines;
use anstyle::Style;
use governance::StateName;
use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::comparison::Comparison;
use governance::payloads::payload::{BoundFile, BoundInputs};
use governance::request::ACCESS_MEDIA_TYPE;
use governance::support::visible::cut;
use governance::wire::requests::{DiscussionView, PayloadText, RequestView, RequestWithContext};
use std::io::{self, Write};

const MAX_COMMENT_CHARS: usize = 400;

/// A request, with what further calls tell about it.
pub struct Reading {
    pub request: RequestWithContext,
    discussion: DiscussionView,
    bound: Vec<String>,
}

impl Reading {
    pub fn fetch(client: &Client, request: RequestWithContext) -> Result<Self, CliFailure> {
        let bound = bound_lines(client, &request);
        let discussion = match client.get(&format!("/requests/{}/discussion", request.id), &[]) {
            // The token lacks the scope.
            Err(CliFailure::Refused(_)) => DiscussionView::default(),
            other => other?,
        };
        Ok(Self { request: without_advice(request), discussion, bound })
    }

    pub fn print(&self, client: &Client, out: &mut dyn Write) -> io::Result<()> {
        let further = FurtherLines { about_change: self.about_change(), checks: self.checks() };
        print_with(&self.request, client.now(), &further, out)
    }

    /// Says who has requested changes, and which.
    fn change_request(&self) -> Option<String> {
        let comment = self.discussion.change_request.as_ref()?;
        Some(t!(requests.changes_requested, name = comment.by, text = cut(&comment.text, MAX_COMMENT_CHARS)))
    }

    fn about_change(&self) -> Vec<String> {
        let request = &self.request;
        let compared = request.context.comparison.as_ref().map(Comparison::shown_summary);
        let mut lines = Vec::new();
        if let Some(summary) = compared.as_ref().or(request.payload.summary.as_ref()) {
            let printed = change_lines(request);
            let notes = summary.notes.iter().map(|note| sanitize(note)).filter(|note| !printed.contains(note));
            lines.extend(notes.map(|note| format!("{YELLOW}{note}{YELLOW:#}")));
        }
        lines.extend(self.bound.iter().cloned());
        if request.payload.media_type.as_deref().is_some_and(|media_type| media_type != ACCESS_MEDIA_TYPE) {
            let is_script = request
                .payload
                .summary
                .as_ref()
                .is_none_or(|summary| matches!(summary.format, PayloadFormat::Text | PayloadFormat::Sql));
            let flag = if is_script && compared.is_none() { "--payload" } else { "--diff" };
            lines.push(format!("{DIM}{}{DIM:#}", t!(requests.read_it, number = request.number, flag)));
        }
        lines
    }

    fn checks(&self) -> Vec<String> {
        let context = &self.request.context;
        let mut warnings = Vec::new();
        let mut notes = Vec::new();
        let DiscussionView { latest_comment, change_request, .. } = &self.discussion;
        warnings.extend(self.change_request());
        let latest = latest_comment.as_ref().filter(|latest| change_request.as_ref() != Some(latest));
        notes.extend(
            latest.map(|latest| {
                t!(requests.latest_comment, name = latest.by, text = cut(&latest.text, MAX_COMMENT_CHARS))
            }),
        );
        warnings.extend(context.unconfirmed.as_ref().map(|one| format!("{} {}", one.describe(), one.confirmers)));
        notes.extend(context.co_requester.as_ref().map(|other| t!(requests.co_requester, name = other.name)));
        for other in &context.unfinished {
            notes.push(t!(requests.unfinished, number = other.number, state = super::human::state_word(other.state)));
        }
        let is_for_job = self.request.state == StateName::Pending && self.request.executor.is_none();
        match &context.job {
            _ if !is_for_job => {}
            Some(job) if job.automatic_rerun => notes.push(t!(requests.job_is_rerun).to_owned()),
            Some(job) if job.waiting => notes.push(t!(requests.job_waits).to_owned()),
            Some(_) => warnings.push(t!(requests.job_ended).to_owned()),
            None => {}
        }
        let styled = |style: Style| move |line: String| format!("{style}{}{style:#}", sanitize(&line));
        warnings.into_iter().map(styled(YELLOW)).chain(notes.into_iter().map(styled(DIM))).collect()
    }
}

/// Names the command and files that the approval is bound to. Returns none if the server is too old or the token
/// can't read payloads.
pub fn bound_lines(client: &Client, request: &RequestView) -> Vec<String> {
    let bound: BoundInputs =
        client.get(&format!("/requests/{}/bound", request.id), &[("hideSecrets", "true")]).unwrap_or_default();
    let command =
        (!bound.command.is_empty()).then(|| t!(requests.bound_command, command = sanitize(&bound.command_line())));
    let line = |file: &BoundFile| t!(requests.bound_file, path = sanitize(&file.path), digest = file.digest);
    command.into_iter().chain(bound.files.iter().map(line)).collect()
}

pub fn print_text(payload: &PayloadText, out: &mut dyn Write) -> io::Result<()> {
    for line in reveal_controls(&payload.text).lines() {
        let style = match line.as_bytes().first() {
            _ if !payload.is_diff => Style::new(),
            Some(b'+') => GREEN,
            Some(b'-') => RED,
            Some(b'@') => DIM,
            _ => Style::new(),
        };
        writeln!(out, "{style}{line}{style:#}")?;
    }
    Ok(())
}
