//! The state of a form: stored values at first, and the submitted values and errors after a refusal.

use governance::authoring::impact::Impact;

use crate::AppError;

/// Tells a form whose record has changed from other conflicts, after which the user must still be warned.
pub(crate) const OUTDATED_STATUS: u16 = 412;

/// A form's submitted values and errors. The default is a form that hasn't been submitted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FormState {
    /// The submitted fields in their original order, without passwords.
    pub values: Vec<(String, String)>,
    /// The reason why the submission was refused.
    pub refused: Option<AppError>,
}

impl FormState {
    /// Returns a field's submitted value if the form was refused, and `stored` otherwise.
    pub fn value(&self, name: &str, stored: &str) -> String {
        if self.refused.is_none() {
            return stored.to_owned();
        }
        self.submitted_values(name).next().unwrap_or_default().to_owned()
    }

    /// Like [`Self::value`], for a field with several values, such as checkboxes or a multiple select.
    pub fn values(&self, name: &str, stored: &[String]) -> Vec<String> {
        if self.refused.is_none() {
            return stored.to_vec();
        }
        self.submitted_values(name).map(str::to_owned).collect()
    }

    /// Returns whether the checkbox, radio button or option with this value is selected.
    pub fn is_selected(&self, name: &str, value: &str, stored: bool) -> bool {
        if self.refused.is_none() {
            return stored;
        }
        self.submitted_values(name).any(|submitted| submitted == value)
    }

    pub fn error(&self, name: &str) -> Option<String> {
        self.refused.as_ref()?.errors.get(name).map(|message| field_message(name, message))
    }

    /// Returns the impact of a change that the user must confirm first.
    pub fn impact(&self) -> Option<Impact> {
        self.refused.as_ref()?.impact.as_deref().cloned()
    }

    /// Returns whether the form was refused because someone else changed its record first.
    pub fn is_outdated(&self) -> bool {
        self.refused.as_ref().is_some_and(|refused| refused.status == OUTDATED_STATUS)
    }

    /// Returns the message shown at the top of a refused form.
    pub fn message(&self) -> Option<String> {
        Some(self.refused.as_ref()?.message.clone())
    }

    /// Returns the entries of the error summary, as pairs of control ID and message.
    ///
    /// Field errors are sorted in the order of `labels`. The refusal's own message is included only if no field has an
    /// error. A change that only needs confirmation has no entries, and its form shows [`Self::impact`] instead.
    pub fn problems(&self, labels: &[(&str, &str)]) -> Vec<(String, String)> {
        let Some(refused) = self.refused.as_ref().filter(|refused| refused.impact.is_none()) else { return Vec::new() };
        let position = |field: &str| labels.iter().position(|(name, _)| *name == field).unwrap_or(labels.len());
        let mut fields: Vec<_> = refused.errors.iter().collect();
        fields.sort_by_key(|(field, _)| position(field));
        let labelled = |(field, message): (&String, &String)| match labels.get(position(field)) {
            Some((name, label)) => ((*name).to_owned(), summary_message(name, label, message)),
            None => (String::new(), field_message(field, message)),
        };
        let general = refused.errors.is_empty().then(|| refused.message.clone());
        let general = general.into_iter().chain(refused.details.clone()).map(|message| (String::new(), message));
        general.chain(fields.into_iter().map(labelled)).collect()
    }

    fn submitted_values<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        // A list field of a server function is posted as `name[]` or `name[0]`.
        self.values.iter().filter_map(move |(field, value)| {
            let bare = field.split_once('[').map_or(field.as_str(), |(bare, _)| bare);
            (field == name || bare == name).then_some(value.as_str())
        })
    }
}

/// Returns the text below an invalid field. An empty field gets an instruction, such as "Enter a name."
pub(crate) fn field_message(field: &str, message: &str) -> String {
    if message == t!(forms.required_error) {
        instruction_for_empty(field).unwrap_or(t!(forms.fill_in)).to_owned()
    } else {
        message.to_owned()
    }
}

/// Returns an invalid field's entry in the error summary, which always names the field.
pub(crate) fn summary_message(field: &str, label: &str, message: &str) -> String {
    if message != t!(forms.required_error) {
        return t!(forms.field_error, label, message);
    }
    match instruction_for_empty(field) {
        Some(instruction) => instruction.to_owned(),
        None => t!(forms.field_required, label),
    }
}

fn instruction_for_empty(field: &str) -> Option<&'static str> {
    match field {
        "name" => Some(t!(forms.enter_name)),
        "slug" => Some(t!(forms.enter_slug)),
        "email" | "newEmail" => Some(t!(forms.enter_email)),
        "password" | "newPassword" => Some(t!(forms.enter_password)),
        "url" => Some(t!(forms.enter_url)),
        "reason" => Some(t!(forms.enter_reason)),
        "comment" => Some(t!(forms.enter_comment)),
        "scope" => Some(t!(forms.choose_scope)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused_form(values: &[(&str, &str)]) -> FormState {
        FormState {
            values: values.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect(),
            refused: Some(AppError::invalid().field("name", "Too long.")),
        }
    }

    #[test]
    fn unsubmitted_form_shows_stored_values() {
        let form = FormState::default();
        assert_eq!(form.value("name", "api"), "api");
        assert!(form.is_selected("mode", "enforce", true));
        assert_eq!(form.error("name"), None);
    }

    #[test]
    fn refused_form_shows_submitted_values_even_if_empty() {
        let form = refused_form(&[("name", ""), ("days[]", "monday"), ("days[]", "friday")]);
        assert_eq!(form.value("name", "api"), "");
        assert_eq!(form.values("days", &[]), ["monday", "friday"]);
        assert!(form.is_selected("days", "friday", false));
        assert!(!form.is_selected("days", "sunday", true));
        assert_eq!(form.error("name").as_deref(), Some("Too long."));
    }

    #[test]
    fn problems_list_fields_in_form_order_or_else_the_general_message() {
        let mut form = refused_form(&[]);
        let labels = [("scope", "Scope"), ("name", "Name")];
        form.refused = form.refused.map(|refused| refused.field("scope", "Is required."));
        let problems = form.problems(&labels);
        assert_eq!(problems[0], ("scope".to_owned(), "Choose a scope.".to_owned()));
        assert_eq!(problems[1], ("name".to_owned(), "Name: Too long.".to_owned()));
        form.refused = Some(AppError::new(409, "Already bound there."));
        assert_eq!(form.problems(&labels), [(String::new(), "Already bound there.".to_owned())]);
        assert!(FormState::default().problems(&labels).is_empty());
    }

    #[test]
    fn empty_fields_get_an_instruction() {
        let refused = AppError::invalid().field("name", "Is required.").field("group", "Is required.");
        let form = FormState { refused: Some(refused), ..FormState::default() };
        assert_eq!(form.error("name").as_deref(), Some("Enter a name."));
        assert_eq!(form.error("group").as_deref(), Some("Fill in this field."));
        let problems = form.problems(&[("name", "Name"), ("group", "Group")]);
        assert_eq!(problems[0].1, "Enter a name.");
        assert_eq!(problems[1].1, "Group is required.");
    }

    #[test]
    fn change_awaiting_confirmation_has_no_problems() {
        let refused = AppError { impact: Some(Box::default()), ..AppError::new(409, "Confirm it.") };
        let form = FormState { refused: Some(refused), ..FormState::default() };
        assert!(form.problems(&[]).is_empty() && form.impact().is_some());
    }
}
