//! A checkbox tree with three levels: everything, a whole group, and individual items.

use leptos::prelude::*;

use super::Disclosure;
use super::choice::{Choice, OptionRenderer, fieldset};

/// A group in a [`CheckboxTree`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CheckboxBranch {
    /// The choice that covers the whole group.
    pub all: Choice,
    /// The individual choices, shown while `all` is unchecked.
    pub items: Vec<Choice>,
}

/// A tree of checkboxes under one legend. Checking a parent hides its children.
///
/// The form submits the field once per checked box, including hidden ones.
#[component]
pub fn CheckboxTree(
    /// The form field's name, as `name[]`. IDs and errors omit the brackets.
    #[prop(into)]
    name: String,
    #[prop(into)] legend: String,
    /// The root choice, which covers all branches.
    everything: Choice,
    branches: Vec<CheckboxBranch>,
    selected: Vec<String>,
    /// The label of the toggle that expands a branch.
    #[prop(into)]
    unfold: String,
    #[prop(into, optional)] hint: String,
    #[prop(into, optional)] error: MaybeProp<String>,
    /// Marks the tree as needing at least one selection.
    #[prop(optional)]
    required: bool,
) -> impl IntoView {
    let mut options = OptionRenderer::new("checkbox", name, selected, false);
    let everything = options.render(&everything);
    let branches: Vec<_> = branches
        .iter()
        .map(|branch| {
            let all = options.render(&branch.all);
            let open = options.is_any_selected(&branch.items);
            let summary = t!(controls.unfold_group, choices = unfold, group = mid_sentence_case(&branch.all.label));
            let single: Vec<_> = branch.items.iter().map(|single| options.render(single)).collect();
            view! {
                <div class="choice-branch">
                    {all}
                    <Disclosure summary open class="disclosure-small">
                        <div class="choices-list">{single}</div>
                    </Disclosure>
                </div>
            }
        })
        .collect();
    let tree = view! { {everything} <div class="choice-branches">{branches}</div> };
    fieldset("choices choice-tree".to_owned(), options.base_name, legend, hint, error, required, tree)
}

/// Lowercases a label's first letter unless it starts an acronym: "teams", but "API tokens".
fn mid_sentence_case(label: &str) -> String {
    let mut chars = label.chars();
    match (chars.next(), chars.as_str().starts_with(char::is_uppercase)) {
        (Some(first), false) => first.to_lowercase().chain(chars).collect(),
        _ => label.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::mid_sentence_case;

    #[test]
    fn mid_sentence_case_preserves_acronyms() {
        assert_eq!(
            ["Teams", "Org roles", "API tokens", ""].map(mid_sentence_case),
            ["teams", "org roles", "API tokens", ""]
        );
    }
}
