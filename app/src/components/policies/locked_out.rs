//! The confirmation before enforcing a policy that could lock administrators out.

use governance::payload::Digest;
use leptos::prelude::*;
use words::view;

use super::scope::capital;
use crate::form::Filled;
use crate::kit::{Button, Field, Form, Notice, TextInput, Tone, Variant};

/// The user must type this phrase to continue.
const PHRASE: &str = t!(policies.lockout_phrase);

/// If the form was refused because no one could undo the change, explains the lockout and asks for the confirmation
/// phrase. Otherwise renders nothing.
#[component]
pub fn LockedOut(form: Filled) -> impl IntoView {
    let typed = form.value("understood", "");
    // Show an error if the user already saw the warning and typed something else. Never prefill the correct phrase,
    // because the impact can have changed since then.
    let unanswered = !form.value("confirmed", "").is_empty() && !is_phrase(&typed);
    let error = unanswered.then(|| t!(policies.lockout_error, phrase = PHRASE));
    let typed = if unanswered { typed } else { String::new() };
    form.impact().map(|impact| {
        let seen = impact.digest().to_string();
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
            <input type="hidden" name="confirmed" value=seen />
            <Field name="understood" label=t!(policies.lockout_label, phrase = PHRASE) error>
                <TextInput value=typed autocomplete="off" />
            </Field>
        }
    })
}

/// Shows [`LockoutConfirmation`] for a form in a dialog. The dialog is closed after the page reloads, so this renders a
/// separate form with the submitted values as hidden fields.
#[component]
pub fn LockedOutStep(
    form: Filled,
    /// The URL that the form posts to.
    action: &'static str,
    /// The label of the submit button.
    #[prop(into)]
    submit: String,
) -> impl IntoView {
    form.impact().map(|_| {
        let answer = |name: &str| matches!(name, "confirmed" | "understood");
        let kept = form.values.iter().filter(|(name, _)| !answer(name)).cloned();
        let kept: Vec<_> = kept.map(|(name, value)| view! { <input type="hidden" name=name value=value /> }).collect();
        view! {
            <Form action>
                {kept}
                <LockedOut form />
                <div class="actions"><Button variant=Variant::Danger>{submit}</Button></div>
            </Form>
        }
    })
}

/// Returns the digest of the impact that the user saw, if they typed the confirmation phrase.
pub fn understood(seen: Option<Digest>, typed: &str) -> Option<Digest> {
    seen.filter(|_| is_phrase(typed))
}

fn is_phrase(typed: &str) -> bool {
    typed.trim().trim_matches(['"', '“', '”', '.']).eq_ignore_ascii_case(PHRASE)
}

#[cfg(test)]
mod tests {
    use governance::ids::TemplateId;
    use governance::impact::{Impact, PolicyImpact};
    use uuid::Uuid;

    use super::*;
    use crate::Refused;

    fn impact() -> Impact {
        let reasons = vec!["no one could start break-glass until more people can approve".to_owned()];
        let policy = PolicyImpact { id: TemplateId(Uuid::nil()), name: "Gate".into(), reasons };
        Impact { policies: vec![policy], ..Impact::default() }
    }

    fn refused(values: &[(&str, &str)]) -> Filled {
        Filled {
            values: values.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect(),
            refused: Some(Refused { impact: Some(Box::new(impact())), ..Refused::new(409, "Confirm it.") }),
        }
    }

    fn html(form: Filled) -> String {
        Owner::new().with(|| view! { <LockedOut form /> }.to_html())
    }

    #[test]
    fn what_is_stuck_is_confirmed_by_typing_and_not_by_a_click() {
        let seen = Some(impact().digest());
        let asked = html(refused(&[("mode", "enforce")]));
        assert!(asked.contains("No one could start break-glass until more people can approve"), "{asked}");
        assert!(asked.contains(r#"name="understood""#) && !asked.contains("aria-invalid"), "{asked}");
        assert!(asked.contains("unless the policy lets requesters approve"), "{asked}");
        assert!(!asked.contains(r#"role="alert""#), "the editor takes an alert for its list of errors: {asked}");
        assert!(asked.contains("autofocus"), "the question takes the focus: {asked}");
        assert!(!html(Filled::default()).contains("understood"));
        assert_eq!(understood(seen, " i understand "), seen);
        assert_eq!(understood(seen, ""), None);
        assert_eq!(understood(seen, "yes"), None);
    }

    #[test]
    fn who_types_something_else_is_told_what_to_type() {
        let again = html(refused(&[("confirmed", "an earlier digest"), ("understood", "yes")]));
        assert!(again.contains("Type “I understand” to continue.") && again.contains(r#"value="yes""#), "{again}");
        let changed = html(refused(&[("confirmed", "an earlier digest"), ("understood", "I understand")]));
        assert!(!changed.contains("aria-invalid") && !changed.contains(r#"value="I understand""#), "{changed}");
    }

    #[test]
    fn a_form_of_a_dialog_is_asked_again_on_the_page_with_what_was_typed() {
        let form = refused(&[("binding", "7"), ("reason", "Audit"), ("confirmed", "old"), ("understood", "")]);
        let html = Owner::new()
            .with(|| view! { <LockedOutStep form action="/forms/bindings/set-mode" submit="Enforce" /> }.to_html());
        for part in [r#"name="binding" value="7""#, r#"name="reason" value="Audit""#, "Enforce"] {
            assert!(html.contains(part), "{part} in {html}");
        }
        assert_eq!(html.matches(r#"name="confirmed""#).count(), 1, "{html}");
        assert!(!html.contains(r#"value="old""#), "{html}");
    }
}
