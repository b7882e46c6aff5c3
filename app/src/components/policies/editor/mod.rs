//! The policy editor. Its fields are named after the paths that validation errors refer to.

mod applies;
mod approval;
mod choices;
mod comparison;
mod form_state;
mod name;
mod place;
mod preview;
mod reminders;
mod replay;
mod requirements;
mod roster_field;
mod rule;
mod save;
mod steps;
mod teams;
mod timing;

use governance::ids::TemplateId;
use governance::names::sort_key;
use governance::policy::PolicyBody;
use governance::preview::DraftPreview;
use governance::wire::comparisons::ComparisonView;
use governance::wire::replays::ReplayView;
use governance::wire::studio::Draft;
use leptos::prelude::*;
use words::view;

use self::comparison::LiveComparison;
use self::form_state::FormHandle;
use self::name::NameCard;
use self::preview::LivePreview;
use self::replay::ReplayDraft;
use self::rule::RuleCard;
use self::save::SaveCard;
use self::steps::StepCards;
use super::LockoutConfirmation;
use crate::AppError;
use crate::components::picker::{PickerKind, SuggestionList};
use crate::components::studio::{EDITOR_FIELD_LABELS, message_with_labels};
use crate::form::{FormState, IdempotencyKeyInput};
use crate::kit::{Button, Choice, ErrorSummary, Form, LinkButton, Variant};
use crate::server_functions::policies::form::PolicyForm;
use crate::server_functions::policies::preview::PREVIEW_STATUS;

pub use self::choices::PolicyEditorOptions;
pub use self::preview::PreviewFragment;
pub use self::replay::ReplayFragment;
pub use crate::components::picker::PickerSuggestion;

/// The form's element id. The preview's buttons are outside the form, and use this id to submit it.
const POLICY_FORM_ID: &str = "policy";

/// The existing policy that is being edited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EditedVersion {
    pub id: TemplateId,
    /// The version that the form was loaded from.
    pub base: u32,
}

/// Initial form values for a new policy that aren't part of the policy body.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewPolicyDefaults {
    /// The resource to bind to, as a value of [`AppliesTo`](crate::server_functions::policies::applies_to::AppliesTo).
    pub applies_to: String,
    /// Comma-separated names of required teams that don't exist yet.
    pub new_teams: String,
    pub can_create_teams: bool,
}

impl NewPolicyDefaults {
    /// Returns the draft that has these defaults applied.
    pub fn apply_to(&self, stored: &PolicyBody) -> Draft {
        let Self { applies_to, new_teams, .. } = self.clone();
        let form = PolicyForm { applies_to, new_teams, ..PolicyForm::default() };
        let (mut body, new_teams) = (stored.clone(), form.new_team_names());
        body.quorum.required_team_ids.extend(new_teams.clone());
        let place = form.applies_to().and_then(|choice| choice.bound_place());
        if let Some(choice) = form.applies_to() {
            choice.scope().word().clone_into(&mut body.scope);
        }
        let mut draft = Draft::new(body, new_teams);
        draft.place = place;
        draft.skips_smallest = true;
        draft
    }
}

/// The policy form with its live preview. Submitted values take precedence over stored ones.
#[component]
pub fn PolicyEditor(
    /// The previous submission, if any.
    form: FormState,
    /// The initial values.
    stored: PolicyBody,
    /// The form's current content, for the preview.
    draft: DraftPreview,
    options: PolicyEditorOptions,
    /// `None` when creating a policy.
    #[prop(optional_no_strip)]
    edited: Option<EditedVersion>,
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
    let has_conflict = form.has_edit_conflict();
    let question = form.clone();
    let form = with_field_labels(form);
    let current =
        if form.refused.is_some() { PolicyForm::from(&form).into_body() } else { defaults.apply_to(&stored).body };
    let invalid = Vec::from_iter(form.refused.iter().flat_map(|refused| refused.errors.keys().cloned()));
    let problems = if previewed || has_conflict { Vec::new() } else { form.problems(&EDITOR_FIELD_LABELS) };
    let typed = FormHandle::new(form);
    let is_new = edited.is_none();
    let is_bound = !bound_to.is_empty();
    let has_default_place = !defaults.applies_to.is_empty();
    let further_targets = if is_bound { options.targets.clone() } else { Vec::new() };
    let defaults = is_new.then_some(defaults);
    let edited = match edited {
        Some(EditedVersion { id, base }) => view! {
            <input type="hidden" name="id" value=id.to_string() />
            <input type="hidden" name="baseVersion" value=base.to_string() />
        }
        .into_any(),
        None => view! { <IdempotencyKeyInput /> }.into_any(),
    };
    let suggested = suggestion_lists(&options);
    let note = previewed.then(|| view! { <p class="text-sm text-muted">{t!(editor.not_saved_yet)}</p> });
    view! {
        <div class="split split-wide">
            <Form action id=POLICY_FORM_ID>
                // Enter presses a form's first button, and must save.
                <button type="submit" hidden=true></button>
                <ErrorSummary errors=problems />
                <LockoutConfirmation form=question />
                {edited}
                <RuleCard form=typed stored=stored.clone() options=options.clone() defaults bound=bound_to />
                <NameCard form=typed stored=stored.clone() is_bound has_default_place />
                <StepCards form=typed stored current invalid options />
                <SaveCard form=typed is_new further_targets />
                {suggested}
                <div class="save-bar">
                    <Button variant=Variant::Primary>{submit}</Button>
                    <LinkButton href=back variant=Variant::Ghost>{t!(editor.discard)}</LinkButton>
                    <LinkButton href="#preview" variant=Variant::Ghost class="save-bar-preview">{t!(editor.preview)}</LinkButton>
                </div>
            </Form>
            <aside id="preview" aria-label=t!(preview.label) class=if previewed { "stack max-lg:order-first" } else { "stack" }>
                {note}
                <LiveComparison form=POLICY_FORM_ID initial=comparison />
                <LivePreview initial=draft />
                <ReplayDraft form=POLICY_FORM_ID initial=replay />
            </aside>
        </div>
    }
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
