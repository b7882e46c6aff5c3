//! A form field: a label, a control, a hint and an error.

use leptos::{context::Provider, prelude::*};

use super::{Glyph, Icon, non_empty};

/// The attributes that a control inherits from the surrounding [`Field`].
#[derive(Clone)]
pub(crate) struct FieldContext {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) required: bool,
    has_hint: bool,
    error: MaybeProp<String>,
}

impl FieldContext {
    /// Combines a control's own props with those of the surrounding field, if there is one.
    pub(crate) fn for_control(id: String, name: String, required: bool) -> Self {
        let parent = use_context::<Self>();
        let name = non_empty(name).or_else(|| parent.as_ref().map(|field| field.name.clone())).unwrap_or_default();
        let id =
            non_empty(id).or_else(|| parent.as_ref().map(|field| field.id.clone())).unwrap_or_else(|| name.clone());
        match parent {
            Some(field) => Self { id, name, required: required || field.required, ..field },
            None => Self { id, name, required, has_hint: false, error: MaybeProp::default() },
        }
    }

    /// Returns the control's `aria-describedby` value: the IDs of its hint and its error, if present.
    pub(crate) fn described_by(&self) -> Option<String> {
        described_by(&self.id, self.has_hint, self.error)
    }

    pub(crate) fn aria_invalid(&self) -> Option<&'static str> {
        self.error.get().map(|_| "true")
    }
}

/// Returns the `aria-describedby` value for the control with this ID.
pub(crate) fn described_by(id: &str, has_hint: bool, error: MaybeProp<String>) -> Option<String> {
    let hint = has_hint.then(|| format!("{id}-hint"));
    let error = error.get().map(|_| format!("{id}-error"));
    let ids: Vec<String> = hint.into_iter().chain(error).collect();
    (!ids.is_empty()).then(|| ids.join(" "))
}

/// Wraps a control with a label, a hint and an error. The control reads its ID, name and error from the context.
#[component]
pub fn Field(
    #[prop(into)] name: String,
    #[prop(into)] label: String,
    /// The control's ID. Defaults to the name, so set it if the name occurs twice on the page.
    #[prop(into, optional)]
    id: String,
    /// One sentence of help below the control.
    #[prop(into, optional)]
    hint: String,
    /// The error message, as a string, an `Option` or a signal.
    #[prop(into, optional)]
    error: MaybeProp<String>,
    #[prop(optional)] required: bool,
    #[prop(into, optional)] class: String,
    children: Children,
) -> impl IntoView {
    let id = non_empty(id).unwrap_or_else(|| name.clone());
    let hint = non_empty(hint);
    let context = FieldContext { id: id.clone(), name, required, has_hint: hint.is_some(), error };
    view! {
        <div class=super::classes(&["field", &class])>
            <label class="field-label" for=id.clone()>
                {label}
                {required.then(required_mark)}
            </label>
            <Provider value=context>{children()}</Provider>
            {hint.map(|hint| view! { <p class="field-hint" id=format!("{id}-hint")>{hint}</p> })}
            <FieldError id=id error />
        </div>
    }
}

/// Renders the asterisk of a required field. Screen readers skip it and use the control's `required` attribute.
pub(crate) fn required_mark() -> impl IntoView {
    view! { <span class="field-required" aria-hidden="true">" *"</span> }
}

/// Renders the error message below a control, if there is one.
#[component]
pub(crate) fn FieldError(
    /// The control's ID.
    id: String,
    error: MaybeProp<String>,
) -> impl IntoView {
    move || {
        error.get().map(|error| {
            view! {
                <p class="field-error" id=format!("{id}-error")>
                    <Icon glyph=Glyph::CircleAlert class="icon-sm" />
                    <span>{error}</span>
                </p>
            }
        })
    }
}

#[cfg(all(test, feature = "ssr"))]
mod tests {
    use leptos::prelude::*;

    use crate::kit::{Field, TextInput};

    fn render_field(error: Option<String>) -> String {
        Owner::new().with(|| {
            view! {
                <Field name="email" label="Email" hint="Where we write to." error required=true>
                    <TextInput value="ana@" />
                </Field>
            }
            .to_html()
        })
    }

    #[test]
    fn control_inherits_name_label_and_required_from_its_field() {
        let html = render_field(None);
        assert!(html.contains(r#"for="email""#), "{html}");
        assert!(html.contains(r#"id="email" name="email""#), "{html}");
        assert!(html.contains(r#"aria-describedby="email-hint""#), "{html}");
        assert!(html.contains(" required"), "{html}");
        assert!(!html.contains("aria-invalid"), "{html}");
    }

    #[test]
    fn error_is_rendered_and_linked_with_aria_attributes() {
        let html = render_field(Some("Enter a whole address".to_owned()));
        assert!(html.contains(r#"aria-describedby="email-hint email-error""#), "{html}");
        assert!(html.contains(r#"aria-invalid="true""#), "{html}");
        assert!(html.contains(r#"id="email-error""#), "{html}");
        assert!(html.contains("Enter a whole address"), "{html}");
        assert!(html.contains(r#"value="ana@""#), "{html}");
    }
}
