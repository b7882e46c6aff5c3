//! People, for a field to suggest.

use leptos::prelude::*;

/// The suggestions for text fields whose `list` attribute is `id`. Choosing a person enters their email address. Fields
/// share one list, because it can have thousands of people.
#[component]
pub fn PeopleList(
    /// The id.
    id: &'static str,
    /// The name and the email address of each.
    people: Vec<(String, String)>,
) -> impl IntoView {
    let options = people.into_iter().map(|(name, email)| view! { <option value=email>{name}</option> }).collect_view();
    view! { <datalist id=id>{options}</datalist> }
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
