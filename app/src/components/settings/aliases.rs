//! The other names of a project, an environment or a cluster.

use leptos::prelude::*;
use words::view;

use crate::form::Typed;
use crate::kit::{Field, TextArea};

/// A field that takes one name per line.
#[component]
pub fn AliasesField(
    form: Typed,
    /// The stored names.
    aliases: Vec<String>,
    /// Stands before the id of the control, where the page has a field `aliases` already.
    #[prop(into, optional)]
    prefix: String,
    /// An example.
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
