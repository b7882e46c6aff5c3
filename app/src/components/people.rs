//! A list of people for autocompletion in text fields.

use leptos::prelude::*;

use super::datalist::{Suggestion, datalist};

/// Suggestions for text fields whose `list` attribute is `id`. Choosing a person enters their email address. Fields
/// share one list, because it can have thousands of people.
#[component]
pub fn PeopleList(
    id: &'static str,
    /// Each person's name and email address.
    people: Vec<(String, String)>,
) -> impl IntoView {
    datalist(id, people.iter().map(|(name, email)| Suggestion { text: email, label: name, value: None }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_is_shown_by_name_and_entered_by_email_address() {
        let people = vec![("Ana".to_owned(), "ana@example.com".to_owned())];
        let html = Owner::new().with(|| view! { <PeopleList id="owners" people /> }.to_html().replace("<!>", ""));
        assert_eq!(html, r#"<datalist id="owners"><option value="ana@example.com">Ana</option></datalist>"#);
    }
}
