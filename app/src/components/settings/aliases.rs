//! The field for the aliases ("Other names") of a project, environment or cluster.

use leptos::prelude::*;
use words::view;

use crate::form::FormHandle;
use crate::kit::{Field, TextArea};

/// A field that takes one name per line.
#[component]
pub fn AliasesField(
    form: FormHandle,
    aliases: Vec<String>,
    /// A prefix for the element id, for pages with more than one `aliases` field.
    #[prop(into, optional)]
    prefix: String,
    /// The placeholder text.
    example: &'static str,
) -> impl IntoView {
    let value = form.value("aliases", &aliases.join("\n"));
    view! {
        <Field
            name="aliases"
            label=t!(settings.aliases)
            id=format!("{prefix}aliases")
            hint=t!(settings.aliases_hint)
            error=form.error("aliases")
        >
            <TextArea rows=2 value placeholder=example mono=true />
        </Field>
    }
}
