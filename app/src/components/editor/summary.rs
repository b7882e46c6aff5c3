//! The content of the preview, and the rows of its summary.

use governance::authoring::preview::DraftPreview;
use governance::policy::{Mode, PolicyBody};
use governance::support::letters::capital;
use governance::wire::editor::{DraftSummary, SummarizedDraft};
use serde::{Deserialize, Serialize};

use crate::server_functions::policies::form::PolicyForm;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditorPreview {
    pub draft: DraftPreview,
    /// Empty while the draft has no preview.
    pub rows: Vec<SummaryRow>,
    pub never_applies: bool,
    /// The bound places in which no target meets the conditions.
    pub idle_places: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SummaryRow {
    pub term: String,
    pub text: String,
}

impl SummaryRow {
    fn new(term: &str, text: &str) -> Self {
        Self { term: term.to_owned(), text: text.to_owned() }
    }
}

impl EditorPreview {
    pub fn new(body: &PolicyBody, mode: Mode, summarized: SummarizedDraft) -> Self {
        let SummarizedDraft { preview: draft, summary, .. } = summarized;
        let Some(summary) = summary else { return Self { draft, ..Self::default() } };

        let mut rows = main_rows(&summary, mode);
        rows.extend(setting_rows(body, &summary.requirements, summary.reminders.as_deref()));
        Self { draft, rows, never_applies: summary.never_applies, idle_places: summary.idle_places }
    }

    /// `summarized` must be for the draft of this form.
    pub fn for_form(form: PolicyForm, mut summarized: SummarizedDraft) -> Self {
        if let Err(missing) = form.checked_place() {
            summarized.preview.problems.0.extend(missing.0);
        }
        let mode = form.mode();
        Self::new(&form.into_body(), mode, summarized)
    }
}

fn main_rows(summary: &DraftSummary, mode: Mode) -> Vec<SummaryRow> {
    let bound_to = match (&summary.bound_to, mode) {
        (None, _) => t!(editor.place_none).to_owned(),
        (Some(places), Mode::Enforce) => places.clone(),
        (Some(places), Mode::Observe) => format!("{places}{}", t!(bindings.chip_test_mode)),
    };
    vec![
        SummaryRow::new(t!(policies.protects), &capital(&summary.actions)),
        SummaryRow::new(t!(policies.conditions), &capital(&summary.conditions)),
        SummaryRow::new(t!(policies.bound_to_column), &bound_to),
        SummaryRow::new(t!(policies.quorum), &capital(&summary.quorum)),
        SummaryRow::new(t!(policies.approvers), &summary.approvers),
    ]
}

/// Returns the row about the requester, and one for each further setting in use. A policy's page has these rows, too.
pub(crate) fn setting_rows(body: &PolicyBody, requirements: &[String], reminders: Option<&str>) -> Vec<SummaryRow> {
    let mut rows = Vec::new();
    let mut add = |term: &str, text: &str| rows.push(SummaryRow::new(term, &capital(text)));

    if body.requester_can_approve {
        add(t!(policies.requester), t!(policies.requester_can_approve));
    } else {
        add(t!(policies.requester), t!(policies.requester_cannot_approve));
    }
    if body.conditions.require_reason {
        add(t!(policies.reason), t!(policies.reason_required));
    }
    if !requirements.is_empty() {
        add(t!(timing.also_requires), &Vec::from_iter(requirements.iter().map(|text| capital(text))).join("\n"));
    }
    match body.conditions.unknown_trigger.as_deref() {
        None => {}
        Some("block") => add(t!(policies.unknown_starter), t!(policies.unknown_starter_blocks)),
        Some("block-unproved") => add(t!(policies.unknown_starter), t!(policies.unknown_starter_blocks_unproved)),
        Some(_) => add(t!(policies.unknown_starter), t!(policies.unknown_starter_allows)),
    }

    if body.require_step_up {
        add(t!(policies.confirmation), t!(policies.approvers_confirm));
    }
    if body.allow_chat_approval && body.require_step_up {
        add(t!(policies.slack), t!(policies.can_reject_in_slack));
    } else if body.allow_chat_approval {
        add(t!(policies.slack), t!(policies.can_decide_in_slack));
    }
    if body.allow_delegates {
        add(t!(policies.delegates), t!(policies.delegates_can_approve));
    }
    if let Some(reminders) = reminders {
        add(t!(policies.reminders), reminders);
    }
    rows
}
