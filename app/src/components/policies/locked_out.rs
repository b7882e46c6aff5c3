//! The confirmation before enforcing a policy that could lock administrators out.

use governance::payloads::payload::Digest;
use leptos::prelude::*;
use words::view;

use super::scope::capital;
use crate::form::FormState;
use crate::kit::{Button, Field, Form, Notice, TextInput, Tone, Variant};

/// The user must type this phrase to continue.
const CONFIRMATION_PHRASE: &str = t!(policies.lockout_phrase);

/// If the form was refused because no one could undo the change, explains the lockout and asks for the confirmation
/// phrase. Otherwise renders nothing.
#[component]
pub fn LockoutConfirmation(form: FormState) -> impl IntoView {
    let typed = form.value("understood", "");
    // Show an error if the user already saw the warning and typed something else. Never prefill the correct phrase,
    // because the impact can have changed since then.
    let has_wrong_phrase = !form.value("confirmed", "").is_empty() && !is_confirmation_phrase(&typed);
    let error = has_wrong_phrase.then(|| t!(policies.lockout_error, phrase = CONFIRMATION_PHRASE));
    let typed = if has_wrong_phrase { typed } else { String::new() };
    form.impact().map(|impact| {
        let impact_digest = impact.digest().to_string();
        let stuck: Vec<_> = impact
            .policies
            .into_iter()
            .map(|policy| view! { <li><strong>{policy.name}</strong>": "{capital(&policy.reasons.join("; "))}"."</li> })
            .collect();
        view! {
            <Notice tone=Tone::Warn live=true title=t!(policies.lockout_title)>
                <ul>{stuck}</ul>
                <p>{t!(policies.lockout_requester)}</p>
                <p>{t!(policies.lockout_advice)}</p>
            </Notice>
            <input type="hidden" name="confirmed" value=impact_digest />
            <Field name="understood" label=t!(policies.lockout_label, phrase = CONFIRMATION_PHRASE) error>
                <TextInput value=typed autocomplete="off" />
            </Field>
        }
    })
}

/// Shows [`LockoutConfirmation`] for a form in a dialog. The dialog is closed after the page reloads, so this renders a
/// separate form with the submitted values as hidden fields.
#[component]
pub fn LockoutConfirmationForm(
    form: FormState,
    /// The URL that the form posts to.
    action: &'static str,
    /// The label of the submit button.
    #[prop(into)]
    submit: String,
) -> impl IntoView {
    form.impact().map(|_| {
        let is_confirmation_field = |name: &str| matches!(name, "confirmed" | "understood");
        let hidden_fields = form.values.iter().filter(|(name, _)| !is_confirmation_field(name)).cloned();
        let hidden_fields: Vec<_> =
            hidden_fields.map(|(name, value)| view! { <input type="hidden" name=name value=value /> }).collect();
        view! {
            <Form action>
                {hidden_fields}
                <LockoutConfirmation form />
                <div class="actions"><Button variant=Variant::Danger>{submit}</Button></div>
            </Form>
        }
    })
}

/// Returns the digest of the impact that the user saw, if they typed the confirmation phrase.
pub fn confirmed_digest(impact_digest: Option<Digest>, typed: &str) -> Option<Digest> {
    impact_digest.filter(|_| is_confirmation_phrase(typed))
}

fn is_confirmation_phrase(typed: &str) -> bool {
    typed.trim().trim_matches(['"', '“', '”', '.']).eq_ignore_ascii_case(CONFIRMATION_PHRASE)
}

#[cfg(test)]
mod tests {
    use governance::authoring::impact::{Impact, PolicyImpact};
    use governance::ids::TemplateId;
    use uuid::Uuid;

    use super::*;
    use crate::AppError;

    fn lockout_impact() -> Impact {
        let reasons = vec!["no one could start break-glass until more people can approve".to_owned()];
        let policy = PolicyImpact { id: TemplateId(Uuid::nil()), name: "Gate".into(), reasons };
        Impact { policies: vec![policy], ..Impact::default() }
    }

    fn refused_form(values: &[(&str, &str)]) -> FormState {
        FormState {
            values: values.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect(),
            refused: Some(AppError { impact: Some(Box::new(lockout_impact())), ..AppError::new(409, "Confirm it.") }),
        }
    }

    fn render_confirmation(form: FormState) -> String {
        Owner::new().with(|| view! { <LockoutConfirmation form /> }.to_html())
    }

    #[test]
    fn lockout_must_be_confirmed_by_typing_the_phrase() {
        let seen = Some(lockout_impact().digest());
        let asked = render_confirmation(refused_form(&[("mode", "enforce")]));
        assert!(asked.contains("No one could start break-glass until more people can approve"), "{asked}");
        assert!(asked.contains(r#"name="understood""#) && !asked.contains("aria-invalid"), "{asked}");
        assert!(asked.contains("unless the policy lets requesters approve"), "{asked}");
        assert!(!asked.contains(r#"role="alert""#), "the editor takes an alert for its list of errors: {asked}");
        assert!(asked.contains("autofocus"), "the question takes the focus: {asked}");
        assert!(!render_confirmation(FormState::default()).contains("understood"));
        assert_eq!(confirmed_digest(seen, " i understand "), seen);
        assert_eq!(confirmed_digest(seen, ""), None);
        assert_eq!(confirmed_digest(seen, "yes"), None);
    }

    #[test]
    fn wrong_phrase_shows_an_error_with_the_expected_phrase() {
        let again = render_confirmation(refused_form(&[("confirmed", "an earlier digest"), ("understood", "yes")]));
        assert!(again.contains("Type “I understand” to continue.") && again.contains(r#"value="yes""#), "{again}");
        let changed =
            render_confirmation(refused_form(&[("confirmed", "an earlier digest"), ("understood", "I understand")]));
        assert!(!changed.contains("aria-invalid") && !changed.contains(r#"value="I understand""#), "{changed}");
    }

    #[test]
    fn dialog_form_is_repeated_on_the_page_with_its_values() {
        let form = refused_form(&[("binding", "7"), ("reason", "Audit"), ("confirmed", "old"), ("understood", "")]);
        let html = Owner::new().with(|| {
            view! { <LockoutConfirmationForm form action="/forms/bindings/set-mode" submit="Enforce" /> }.to_html()
        });
        for part in [r#"name="binding" value="7""#, r#"name="reason" value="Audit""#, "Enforce"] {
            assert!(html.contains(part), "{part} in {html}");
        }
        assert_eq!(html.matches(r#"name="confirmed""#).count(), 1, "{html}");
        assert!(!html.contains(r#"value="old""#), "{html}");
    }
}
