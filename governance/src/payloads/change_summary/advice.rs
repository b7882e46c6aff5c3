//! Advice on what to send instead of a payload whose effect is unknown. Only the requester can follow it.

use crate::change_summary::ChangeSummary;

/// A note of a released summary is one text, so the advice is recognized at its end.
const ALL: &[&str] = &[
    t!(advice.whole_files),
    t!(advice.more_context),
    t!(advice.tool_output),
    t!(advice.chart_values),
    t!(advice.helm),
    t!(advice.kustomize),
    t!(advice.argocd),
    t!(advice.cloudformation),
    t!(advice.liquibase),
    t!(advice.own_sql),
    t!(advice.operator),
    t!(advice.plan_file),
    t!(advice.plan),
];

#[cfg(feature = "difference")]
pub(crate) fn with_advice(note: &str, advice: &'static str) -> String {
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
        self.notes.retain(|note| note != t!(reader.no_before));
    }

    /// Removes the advice from the notes, for a reader who isn't the requester.
    pub fn remove_advice(&mut self) {
        for note in &mut self.notes {
            note.truncate(without_advice(note).map_or(note.len(), str::len));
        }
    }
}
