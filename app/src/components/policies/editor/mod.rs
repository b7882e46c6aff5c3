//! The policy editor. Its fields are named after the paths that validation errors refer to.

mod approvers;
mod bind;
mod choices;
mod comparison;
mod conditions;
mod environments;
mod name;
mod preview;
mod quorum;
mod reminders;
mod replay;
mod requirements;
mod roster_field;
mod step;
mod times;
mod timing;

use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::support::names::sort_key;
use governance::wire::comparisons::ComparisonView;
use governance::wire::replays::ReplayView;
use leptos::prelude::*;
use service::revisions::Record;
use words::view;

use self::comparison::LiveComparison;
use self::preview::LivePreview;
use self::replay::ReplayDraft;
use self::step::EditorState;
use super::LockoutConfirmation;
use crate::AppError;
use crate::components::editor::{EDITOR_FIELD_LABELS, EditorPreview, message_with_labels};
use crate::components::picker::{PickerKind, SuggestionList};
use crate::form::{FormHandle, FormState, IdempotencyKeyInput, RevisionInput};
use crate::kit::{Button, Choice, ErrorSummary, Form, LinkButton, Variant};
use crate::server_functions::policies::form::PolicyForm;
use crate::server_functions::policies::preview::PREVIEW_STATUS;

pub use self::choices::PolicyEditorOptions;
pub use self::preview::PreviewFragment;
pub use self::replay::ReplayFragment;
pub use crate::components::picker::PickerSuggestion;

/// The form's element id. The preview's buttons are outside the form, and use this id to submit it.
const POLICY_FORM_ID: &str = "policy";

/// Initial form values for a new policy that aren't part of the policy body.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewPolicyDefaults {
    /// Comma-separated names of required teams that don't exist yet.
    pub new_teams: String,
    pub can_create_teams: bool,
}

/// The policy form with its live preview. Submitted values take precedence over stored ones.
#[component]
pub fn PolicyEditor(
    /// The previous submission, if any.
    form: FormState,
    /// The initial values.
    stored: PolicyBody,
    /// The preview of the form's current content.
    preview: EditorPreview,
    options: PolicyEditorOptions,
    /// `None` when creating a policy.
    #[prop(optional_no_strip)]
    edited: Option<TemplateId>,
    /// The names of the resources that the edited policy is bound to.
    #[prop(optional)]
    bound_to: Vec<String>,
    #[prop(optional)] defaults: NewPolicyDefaults,
    /// The draft's comparison with the current version and its findings, if the submission had changes.
    #[prop(optional_no_strip)]
    comparison: Option<ComparisonView>,
    /// The result of replaying past requests against the draft, if a preview was requested.
    #[prop(optional_no_strip)]
    replay: Option<Result<ReplayView, AppError>>,
    /// The URL that the form posts to.
    #[prop(into)]
    action: String,
    /// The label of the submit button.
    #[prop(into)]
    submit: String,
    /// The page to return to without saving.
    #[prop(into)]
    back: String,
) -> impl IntoView {
    // The server answers a preview like a refused form, but with `PREVIEW_STATUS`, so that isn't an error.
    let previewed = form.refused.as_ref().is_some_and(|refused| refused.status == PREVIEW_STATUS);
    // If someone else saved a version first, the page itself reports the conflict and links to the changes.
    let has_conflict = form.is_outdated();
    let is_untouched = form.refused.is_none();
    let lockout = view! { <LockoutConfirmation form=form.clone() /> };
    let form = with_field_labels(form);
    let problems = if previewed || has_conflict { Vec::new() } else { form.problems(&EDITOR_FIELD_LABELS) };

    let state = EditorState {
        current: if is_untouched { stored.clone() } else { PolicyForm::from(&form).into_body() },
        invalid: Vec::from_iter(form.refused.iter().flat_map(|refused| refused.errors.keys().cloned())),
        form: FormHandle::new(form),
        stored,
        options,
        is_new: edited.is_none(),
    };
    let steps = [
        name::name_step(&state, !bound_to.is_empty()),
        approvers::approvers_step(&state),
        quorum::quorum_step(&state, &defaults),
        conditions::conditions_step(&state),
        bind::bind_step(&state, bound_to),
    ];
    let suggestions = suggestion_lists(&state.options);
    let form = state.form;

    let note = previewed.then(|| view! { <p class="text-sm text-muted">{t!(editor.not_saved_yet)}</p> });
    view! {
        <div class="split">
            <Form action id=POLICY_FORM_ID>
                // Enter presses a form's first button, and must save.
                <button type="submit" hidden=true></button>
                <ErrorSummary errors=problems />
                {lockout}
                {hidden_fields(edited, form)}
                <div class="card policy-editor">
                    {steps}
                    <div class="policy-buttons">
                        <Button variant=Variant::Primary>{submit}</Button>
                        <LinkButton href=back variant=Variant::Ghost>{t!(editor.discard)}</LinkButton>
                    </div>
                </div>
                {suggestions}
            </Form>
            <aside id="preview" aria-label=t!(preview.label) class=if previewed { "stack max-lg:order-first" } else { "stack" }>
                {note}
                <LiveComparison form=POLICY_FORM_ID initial=comparison />
                <LivePreview initial=preview is_untouched />
                <ReplayDraft form=POLICY_FORM_ID initial=replay />
            </aside>
        </div>
    }
}

fn hidden_fields(edited: Option<TemplateId>, form: FormHandle) -> AnyView {
    let Some(id) = edited else { return view! { <IdempotencyKeyInput /> }.into_any() };
    view! {
        <input type="hidden" name="id" value=id.to_string() />
        <RevisionInput record=Record::Policy(id) form />
    }
    .into_any()
}

/// Replaces field names in error messages with the fields' labels.
fn with_field_labels(mut form: FormState) -> FormState {
    for message in form.refused.iter_mut().flat_map(|refused| refused.errors.values_mut()) {
        *message = message_with_labels(message);
    }
    form
}

/// Renders the suggestion lists for the pickers.
fn suggestion_lists(options: &PolicyEditorOptions) -> impl IntoView + use<> {
    let named = |text: &String, value: &String| PickerSuggestion {
        text: text.clone(),
        value: value.clone(),
        label: String::new(),
    };
    let names = |choices: &[Choice]| Vec::from_iter(choices.iter().map(|choice| named(&choice.label, &choice.value)));
    let mut environments: Vec<_> = options.environments.iter().map(|name| named(name, name)).collect();
    environments.sort_by_cached_key(|environment| sort_key(&environment.text));
    view! {
        <SuggestionList kind=PickerKind::Members suggestions=options.member_suggestions.clone() />
        <SuggestionList kind=PickerKind::Teams suggestions=names(&options.teams) />
        <SuggestionList kind=PickerKind::OrgRoles suggestions=names(&options.roles) />
        <SuggestionList kind=PickerKind::Environments suggestions=environments />
    }
}
