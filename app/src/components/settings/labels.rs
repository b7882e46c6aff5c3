//! The labels of an environment or a cluster.

use governance::organization::labels::{Labels, texts};
use leptos::prelude::*;
use words::view;

use crate::form::FormHandle;
use crate::kit::{Field, TextArea};

/// A field that takes one label per line.
#[component]
pub fn LabelsField(
    form: FormHandle,
    labels: Labels,
    /// A prefix for the element id, for pages with more than one `labels` field.
    #[prop(into, optional)]
    prefix: String,
    /// An extra sentence for the field's hint.
    #[prop(into, optional)]
    note: String,
) -> impl IntoView {
    let value = form.value("labels", &texts(&labels).join("\n"));
    let hint = t!(settings.labels_hint, note);
    view! {
        <Field
            name="labels"
            label=t!(settings.labels)
            id=format!("{prefix}labels")
            hint=hint.trim_end()
            error=form.error("labels")
        >
            <TextArea rows=2 value placeholder="tier: critical" mono=true />
        </Field>
    }
}

/// Formats labels as "team: payments, tier: critical (from the cluster)".
pub fn format_labels(own: &Labels, inherited: &Labels) -> String {
    let inherited = texts(inherited).into_iter().map(|label| t!(settings.inherited_label, label));
    let all: Vec<String> = texts(own).into_iter().chain(inherited).collect();
    if all.is_empty() { t!(settings.none).to_owned() } else { all.join(", ") }
}
