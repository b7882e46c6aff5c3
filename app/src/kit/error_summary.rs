//! The summary of errors above a form.

use leptos::prelude::*;

use super::{Glyph, Icon, non_empty};

/// Lists a form's errors, each with a link to its field. Takes the focus when the page loads, and renders nothing if
/// there are no errors.
#[component]
pub fn ErrorSummary(
    /// Pairs of field ID and message, in form order. An empty ID marks an error of the whole form.
    #[prop(into)]
    errors: Signal<Vec<(String, String)>>,
    /// Replaces the default title.
    #[prop(into, optional)]
    title: String,
) -> impl IntoView {
    move || {
        let errors = errors.get();
        if errors.is_empty() {
            return None;
        }
        let fields = errors.iter().filter(|(field, _)| !field.is_empty()).count();
        let title = non_empty(title.clone()).unwrap_or_else(|| default_title(fields));
        let items: Vec<_> =
            errors.into_iter().map(|(field, message)| view! { <li>{error_link(&field, message)}</li> }).collect();
        Some(view! {
            <div class="notice tone-danger" role="alert" tabindex="-1" autofocus=true>
                <Icon glyph=Glyph::CircleAlert />
                <div class="notice-body">
                    <p class="notice-title">{title}</p>
                    <ul>{items}</ul>
                </div>
            </div>
        })
    }
}

/// Returns the summary's default title for the given number of invalid fields.
pub(crate) fn default_title(fields: usize) -> String {
    if fields == 0 { t!(forms.not_submitted).to_owned() } else { t!(forms.fix_fields, count = fields) }
}

fn error_link(field: &str, message: String) -> AnyView {
    if field.is_empty() {
        message.into_any()
    } else {
        view! { <a class="link" href=format!("#{field}")>{message}</a> }.into_any()
    }
}

#[cfg(all(test, feature = "ssr"))]
mod tests {

    use super::*;

    fn render_summary(errors: &[(&str, &str)]) -> String {
        let errors: Vec<_> = errors.iter().map(|(field, text)| ((*field).to_owned(), (*text).to_owned())).collect();
        Owner::new().with(|| view! { <ErrorSummary errors /> }.to_html())
    }

    #[test]
    fn renders_nothing_without_errors() {
        assert!(!render_summary(&[]).contains("alert"));
    }

    #[test]
    fn title_has_no_field_count_without_field_errors() {
        let html = render_summary(&[("", "Someone else changed this")]);
        assert!(html.contains("submit this form") && !html.contains("to continue"), "{html}");
    }

    #[test]
    fn only_field_errors_are_links() {
        let html = render_summary(&[("name", "Enter a name"), ("", "The policy asks for nothing")]);
        assert!(html.contains("Fix 1 field to continue"), "{html}");
        assert!(html.contains(r##"href="#name""##), "{html}");
        assert!(html.contains("<li>The policy asks for nothing"), "{html}");
    }
}
