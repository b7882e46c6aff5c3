//! The audit report: verifies an export, and checks each approval again from the log's own evidence
//! (docs/reference/audit-format.md). The command and the server both use it.
//!
//! It reads the log once. `history` follows people and policies, `requests` follows each request, `quorum` checks its
//! approvals, and `protection` finds the periods of weaker protection. `exceptions` picks what stands out, `entries`
//! orders that for people, and `details`, `verdict`, `overview` and `document` put the result into words.

mod checked_log;
mod details;
mod document;
mod entries;
mod exceptions;
mod formats;
mod gate_loss;
mod history;
mod html;
mod lines;
mod namespaces;
mod new_rights;
mod overview;
mod periods;
mod places;
mod policy_loss;
mod policy_names;
mod protection;
mod quorum;
mod recorded;
mod rejections;
mod removals;
mod requests;
mod rows;
mod schedule_loss;
mod selection;
mod setup;
mod verdict;

pub use checked_log::CheckedLog;
pub use document::Section;
pub use formats::{ReportFormat, escape_formula};
pub use lines::{Line, Standing};
pub use overview::{Group, Overview, Share};
pub use periods::WeakerPeriod;
pub use rows::{CheckResult, ReportRow};
pub use selection::Selection;
pub use verdict::ReportStatus;

use crate::audit::{Checkpoint, ExportStream, Fault, Header, SealedEntry, UnreadableExport, VerificationSummary};
use crate::event::EventDetail;
use crate::ids::{BreakGlassSessionId, RequestId};
use crate::organization::action::Actions;
use crate::policy::PolicyBody;
use crate::reporting::evidence::{self, Evidence, ScheduleChange, StateChange};
use crate::timing::schedule::MAX_WINDOWS;
use crate::timing::zone::Tz;
use entries::Entry;
use exceptions::Finding;
use history::History;
use policy_names::{PolicyNames, older_changes};
use protection::Protection;
use recorded::RecordedSession;
use requests::{Requests, TrackedRequest};
use selection::Subjects;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

/// Builds a report from an export that arrives in pieces of any size.
#[derive(Debug)]
pub struct ReportStream {
    export: ExportStream,
    log: LogState,
    /// The last event that `log` had before the export, and the number of erased ones up to it.
    earlier: Option<(Checkpoint, u64)>,
}

#[derive(Clone, Debug, Default)]
struct LogState {
    selection: Selection,
    history: History,
    requests: Requests,
    policy_names: PolicyNames,
    protection: Protection,
    recorded: Vec<RecordedSession>,
    events: u64,
    /// The first event whose detail isn't what its kind requires.
    malformed: Option<u64>,
}

/// The requests of a [`Selection`] that were approved or ran, with the results of their checks.
#[derive(Debug)]
pub struct Report {
    header: Header,
    selection: Selection,
    history: History,
    events: u64,
    erased_events: u64,
    fault: Option<Fault>,
    /// The reason why the log as a whole proves nothing.
    problem: Option<String>,
    warnings: Vec<String>,
    requests: Vec<TrackedRequest>,
    weaker: Vec<WeakerPeriod>,
    recorded: Vec<RecordedSession>,
    /// The break-glass sessions that covered a part of the selected targets, in any period.
    sessions: BTreeSet<BreakGlassSessionId>,
    /// The positions of the requests that started a period of weaker protection.
    weakening_requests: BTreeMap<RequestId, usize>,
    findings: Vec<Finding>,
    entries: Vec<Entry>,
    /// The names of actions.
    actions: Actions,
    /// Names the environments that look like the selected one, and aren't in the report.
    left_out: Option<String>,
}

impl ReportStream {
    pub fn new(export: ExportStream, selection: Selection) -> Self {
        Self { export, log: LogState { selection, ..LogState::default() }, earlier: None }
    }

    pub fn push(&mut self, bytes: &[u8]) -> Result<(), UnreadableExport> {
        self.export.push_with(bytes, &mut |entry| self.log.read(entry))
    }

    /// Returns whether the export is broken, so that the rest of it needn't be read.
    pub const fn has_fault(&self) -> bool {
        self.export.has_fault()
    }

    /// Returns the number of events that were read so far.
    pub const fn events(&self) -> u64 {
        self.log.events
    }

    pub fn finish(self) -> Result<Report, UnreadableExport> {
        let (header, verified, log) = self.verify_end()?;
        Ok(Report::new(header, verified, log))
    }

    /// The summary also counts the earlier events, if the export's chain starts at the last of them.
    fn verify_end(mut self) -> Result<(Header, Result<VerificationSummary, Fault>, LogState), UnreadableExport> {
        let (header, mut verified) = self.export.finish_with(&mut |entry| self.log.read(entry))?;
        if let (Ok(summary), Some((last, erased))) = (&mut verified, self.earlier)
            && (header.first, header.previous) == (last.sequence + 1, last.hash)
        {
            summary.shown += last.sequence;
            summary.erased += erased;
        }
        Ok((header, verified, self.log))
    }
}

impl Report {
    fn new(header: Header, verified: Result<VerificationSummary, Fault>, log: LogState) -> Self {
        let LogState { selection, history, requests, policy_names, mut protection, mut recorded, events, malformed } =
            log;
        protection.mark_renamed(&policy_names.possibly_renamed);
        let problem = match &verified {
            Err(fault) => Some(t!(report.broken, fault = fault.description)),
            Ok(summary) if summary.shown < summary.last => {
                Some(t!(report.incomplete, count = summary.last - summary.shown))
            }
            Ok(_) => malformed.map(|event| t!(report.malformed, event)),
        };
        let ((mut requests, mut subjects), weaker) = match problem {
            Some(_) => Default::default(),
            None => (requests.finish(&selection, &history), protection.finish(&selection, &history, header.head.at)),
        };
        let losses =
            weaker.iter().filter(|period| selection.contains(period.from)).map(|period| period.subject.clone());
        recorded.retain(|session| problem.is_none() && session.is_in_period(&selection));
        let others = losses.chain(recorded.iter().map(|session| session.subject.clone()));
        let active: Subjects = requests.iter().map(|request| request.subject.clone()).chain(others).collect();
        subjects.extend(active.iter().cloned());

        let targets = selection.resolve(&subjects, &history);
        let selected = targets.subjects(&subjects);
        let warnings = if problem.is_some() { Vec::new() } else { targets.warnings(&subjects) };
        let left_out = selection.environment.as_ref().and_then(|name| targets.left_out(name, &subjects, &active));
        requests.retain(|request| selected.contains(&request.subject));
        let sessions = BTreeSet::from_iter(history.sessions.keys().copied().filter(|id| targets.has_session(*id)));
        recorded.retain(|session| selected.contains(&session.subject) || sessions.contains(&session.id));
        let unjustified = history.sessions.iter().filter(|(id, session)| {
            let is_selected = problem.is_none() && selection.contains(session.started_at) && sessions.contains(id);
            session.justified == Some(false) && is_selected
        });
        let unjustified = Vec::from_iter(unjustified.map(|(id, _)| *id));

        let weakening = BTreeSet::from_iter(weaker.iter().filter_map(|period| period.request));
        let positions = requests.iter().enumerate().map(|(position, request)| (request.id, position));
        let mut report = Self {
            sessions,
            weakening_requests: positions.filter(|(id, _)| weakening.contains(id)).collect(),
            left_out,
            header,
            selection,
            history,
            events,
            erased_events: verified.as_ref().map_or(0, |summary| summary.erased),
            fault: verified.err(),
            problem,
            warnings,
            requests,
            weaker,
            recorded,
            findings: Vec::new(),
            entries: Vec::new(),
            actions: Actions::default(),
        };
        report.findings = report.find_exceptions(&selected, unjustified);
        report.entries = report.arrange_entries();
        report
    }
}

impl LogState {
    /// Gives an event without evidence its changes of bindings, and replaces provisional IDs once they're known.
    fn identify_policies(&mut self, entry: &SealedEntry, detail: &EventDetail, evidence: &mut Evidence) {
        if matches!(detail, EventDetail::PolicyCreated { .. }) {
            self.policy_names.release(entry);
        }
        if entry.detail.get(evidence::FIELD).is_none()
            && let Some(policy) = self.policy_names.identify(entry, detail)
        {
            evidence.changes = older_changes(policy, entry, detail, &self.history);
            if matches!(detail, EventDetail::PolicyChanged { .. }) {
                self.protection.read_older_version(policy, &self.history);
            }
        }
        for (provisional, id) in evidence.changes.iter().filter_map(|change| self.policy_names.read(entry, change)) {
            self.protection.replace_policy_id(provisional, id, &self.history);
            self.history.replace_policy_id(provisional, id);
        }
    }

    fn read(&mut self, entry: &SealedEntry) {
        self.events += 1;
        let evidence = entry.detail.get(evidence::FIELD).map_or_else(|| Ok(Evidence::default()), Evidence::deserialize);
        // A later release can add kinds of events.
        let detail = entry.kind.parse().ok().map(|kind| EventDetail::from_detail(kind, &entry.detail)).transpose();
        let (Ok(mut evidence), Ok(detail)) = (evidence, detail) else {
            self.malformed.get_or_insert(entry.sequence);
            return;
        };
        // A policy field of a later release can change who counts, so it can't be ignored.
        let is_unknown = |change: &StateChange| matches!(change, StateChange::Policy { definition, .. } if PolicyBody::deserialize(definition).is_err());
        let is_too_large = |change: &mut Box<ScheduleChange>| {
            change.before.windows.len().max(change.after.windows.len()) > MAX_WINDOWS
        };
        if evidence.schedule.take_if(is_too_large).is_some() || evidence.changes.iter().any(is_unknown) {
            self.malformed.get_or_insert(entry.sequence);
        }
        if evidence.organization_wide {
            self.requests.mark_organization_wide(entry);
        }
        if let Some(detail) = &detail {
            self.identify_policies(entry, detail, &mut evidence);
            self.protection.read(entry, detail, &evidence, &self.history, || self.requests.subject_of(entry));
            self.history.read_rights(entry, detail, &evidence);
        }
        evidence.changes.drain(..).for_each(|change| self.history.apply(change, entry.at));
        self.protection.update_gates(entry, &self.history);
        if let Some(detail) = &detail {
            self.history.read(entry, detail);
            self.protection.update_policies(entry, detail, &evidence, &self.history);
            self.recorded.extend(RecordedSession::read(entry, detail, &evidence));
            self.requests.read(entry, detail, evidence, &self.history, &self.selection);
        }
        if let Some(EventDetail::BreakGlassStarted { number, actions, .. }) = detail
            && let Some(session) = entry.session.and_then(|id| self.history.sessions.get_mut(&id))
        {
            if self.requests.is_starting_session(number, entry.actor) && entry.actor == session.holder {
                // A further start adds to the session, and never moves its end.
                session.actions.extend(actions);
            } else {
                // The session covers nothing, so each of its bypasses fails.
                session.until = None;
            }
        }
    }
}

impl Report {
    /// Adds the names of your own actions, which an export lacks. Without them, tables show their keys.
    #[must_use]
    pub fn with_actions(self, actions: Actions) -> Self {
        Self { actions, ..self }
    }

    /// Shows the times to people in another zone. The period stays the same.
    #[must_use]
    pub const fn in_zone(mut self, zone: Tz) -> Self {
        self.selection.timezone = zone;
        self
    }

    pub const fn is_log_intact(&self) -> bool {
        self.problem.is_none()
    }

    /// Whether the export is whole and intact, and no check failed. Requests that aren't checkable don't fail.
    pub fn is_ok(&self) -> bool {
        self.is_log_intact() && self.count(CheckResult::Failed) == 0
    }

    pub fn count(&self, result: CheckResult) -> usize {
        self.requests.iter().filter(|request| request.check() == result).count()
    }

    /// Returns a sentence for each selected target that no request in the log has.
    pub fn warnings(&self) -> &[String] {
        &self.warnings
    }

    /// Returns a sentence that names the environments which look like production too, and which the selection leaves out.
    pub fn left_out(&self) -> Option<&str> {
        self.left_out.as_deref()
    }

    pub fn weaker_periods(&self) -> &[WeakerPeriod] {
        &self.weaker
    }
}
