//! Advice on what to send instead of a payload whose effect is unknown. Only the requester can follow it.

use crate::payloads::change_summary::ChangeSummary;

pub const WHOLE_FILES: &str = t!(advice.whole_files);
pub const MORE_CONTEXT: &str = t!(advice.more_context);
pub const TOOL_OUTPUT: &str = t!(advice.tool_output);
pub const CHART_VALUES: &str = t!(advice.chart_values);
pub const HELM: &str = t!(advice.helm);
pub const KUSTOMIZE: &str = t!(advice.kustomize);
pub const ARGOCD: &str = t!(advice.argocd);
pub const CLOUDFORMATION: &str = t!(advice.cloudformation);
pub const LIQUIBASE: &str = t!(advice.liquibase);
pub const OWN_SQL: &str = t!(advice.own_sql);
pub const OPERATOR: &str = t!(advice.operator);
pub const PLAN_FILE: &str = t!(advice.plan_file);
pub const PLAN: &str = t!(advice.plan);

/// A stored note is one text, so the advice is recognized at its end.
const ALL: &[&str] = &[
    WHOLE_FILES,
    MORE_CONTEXT,
    TOOL_OUTPUT,
    CHART_VALUES,
    HELM,
    KUSTOMIZE,
    ARGOCD,
    CLOUDFORMATION,
    LIQUIBASE,
    OWN_SQL,
    OPERATOR,
    PLAN_FILE,
    PLAN,
];

/// Ends a note with one of this module's texts.
pub fn with_advice(note: &str, advice: &'static str) -> String {
    debug_assert!(ALL.contains(&advice), "{advice}");
    format!("{note} {advice}")
}

/// Returns a summary's note without its advice, or `None` if it has no advice.
pub fn without_advice(note: &str) -> Option<&str> {
    ALL.iter().find_map(|advice| note.strip_suffix(advice)).map(str::trim_end)
}

impl ChangeSummary {
    /// Removes the note that the current version is missing, for a page that says why it is.
    pub fn remove_no_before_note(&mut self) {
        self.notes.retain(|note| note != t!(summaries.no_before));
    }

    /// Removes the advice from the notes, for a reader who isn't the requester.
    pub fn remove_advice(&mut self) {
        for note in &mut self.notes {
            note.truncate(without_advice(note).map_or(note.len(), str::len));
        }
    }
}
