//! Checkboxes that each have a dependent second checkbox.

use leptos::prelude::*;

use super::VisuallyHidden;
use super::choice::{Choice, OptionRenderer, fieldset};

/// A group of checkboxes, each with a second checkbox of the same value that is only visible while the first is
/// checked.
///
/// The form submits both fields once per checked box, even if the second box is hidden.
#[component]
pub fn CheckboxPairs(
    /// The first checkbox's field name, as `name[]`. IDs omit the brackets.
    #[prop(into)]
    name: String,
    #[prop(into)] legend: String,
    choices: Vec<Choice>,
    /// The values whose first checkbox is checked.
    selected: Vec<String>,
    /// The second checkbox's field name, as `name[]`.
    #[prop(into)]
    second: String,
    /// The second checkbox's label. Screen readers also hear the first checkbox's label.
    #[prop(into)]
    second_label: String,
    /// The values whose second checkbox is checked.
    second_selected: Vec<String>,
    #[prop(into, optional)] hint: String,
) -> impl IntoView {
    let mut options = OptionRenderer::new("checkbox", name, selected, false);
    let pairs: Vec<_> = choices
        .iter()
        .map(|choice| {
            let (first, checked) = (options.render(choice), second_selected.contains(&choice.value));
            let (name, value, label) = (second.clone(), choice.value.clone(), second_label.clone());
            view! {
                <div class="choice-pair">
                    {first}
                    <label class="choice">
                        <input type="checkbox" name=name value=value checked=checked />
                        <span>{label}<VisuallyHidden>{format!(" ({})", choice.label)}</VisuallyHidden></span>
                    </label>
                </div>
            }
        })
        .collect();
    fieldset("choices".to_owned(), options.base_name, legend, hint, MaybeProp::default(), false, pairs)
}

#[cfg(all(test, feature = "ssr"))]
mod tests {

    use super::*;

    #[test]
    fn second_checkbox_has_its_own_field_and_names_the_first() {
        let choices = vec![Choice::new("decided", "It is decided"), Choice::new("waiting", "It waits")];
        let (selected, second_selected) = (vec!["waiting".to_owned()], vec!["waiting".to_owned()]);
        let html = Owner::new().with(|| {
            view! {
                <CheckboxPairs name="kinds[]" legend="Tell me when" choices selected
                    second="email[]" second_label="Also by email" second_selected />
            }
            .to_html()
        });
        assert_eq!(html.matches(r#"class="choice-pair""#).count(), 2, "{html}");
        assert!(html.contains(r#"name="kinds[]" value="waiting" checked"#), "{html}");
        assert!(html.contains(r#"name="email[]" value="waiting" checked"#), "{html}");
        assert!(!html.contains(r#"value="decided" checked"#), "{html}");
        assert!(html.contains("(It waits)"), "{html}");
    }
}
