//! The parts that the editor's steps share.

use governance::Scope;
use governance::policy::PolicyBody;
use leptos::prelude::*;

use super::PolicyEditorOptions;
use crate::form::FormHandle;
use crate::kit::Disclosure;

pub(super) struct EditorState {
    pub form: FormHandle,
    /// The initial values.
    pub stored: PolicyBody,
    /// The submitted policy if there is one, or else the initial one.
    pub current: PolicyBody,
    /// The names of the fields that have errors.
    pub invalid: Vec<String>,
    pub options: PolicyEditorOptions,
    pub is_new: bool,
}

impl EditorState {
    /// A fold starts open if it has a value or an error. `prefixes` has the beginnings of the names of its fields.
    pub fn fold(&self, title: &'static str, has_values: bool, prefixes: &[&str], fields: AnyView) -> AnyView {
        let has_error = self.invalid.iter().any(|name| prefixes.iter().any(|prefix| name.starts_with(prefix)));
        let open = has_values || has_error;
        view! { <Disclosure summary=title open class="policy-fold"><div class="form">{fields}</div></Disclosure> }
            .into_any()
    }
}

pub(super) fn step(title: &'static str, fields: impl IntoView + 'static) -> AnyView {
    view! { <section class="policy-step"><h2>{title}</h2><div class="policy-fields">{fields}</div></section> }
        .into_any()
}

/// The styles show `field` only while one of these scopes is chosen.
pub(super) fn for_scopes(scopes: &[Scope], field: impl IntoView + 'static) -> AnyView {
    let scopes = Vec::from_iter(scopes.iter().map(|scope| scope.into_str())).join(" ");
    view! { <div data-scopes=scopes>{field}</div> }.into_any()
}
