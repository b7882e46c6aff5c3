//! The policy editor. Its fields are named after the paths that validation errors refer to.

mod applies;
mod approval;
mod choices;
mod comparison;
mod conditions;
mod picked;
mod picker;
mod preview;
mod reminders;
mod replay;
mod rule;
mod typed;

use governance::ids::TemplateId;
use governance::names::sort_key;
use governance::policy::PolicyBody;
use governance::preview::Draft;
use governance::wire::comparisons::ComparisonView;
use governance::wire::replays::ReplayView;
use leptos::prelude::*;
use words::view;

use self::comparison::Comparison;
use self::conditions::{ConditionsCard, Used};
use self::picker::{Kind, Suggested};
use self::preview::LivePreview;
use self::replay::ReplayDraft;
use self::rule::RuleCard;
use self::typed::Typed;
use super::LockedOut;
use super::binding_changes::Reason;
use crate::Refused;
use crate::components::studio::{LABELS, in_labels};
use crate::form::{Filled, Once};
use crate::kit::{Button, Card, Choice, Disclosure, ErrorSummary, Form, LinkButton, Variant};
use crate::server_functions::policies::form::PolicyForm;
use crate::server_functions::policies::preview::PREVIEWED;

pub use self::choices::Options;
pub use self::picker::Suggestion;
pub use self::preview::PreviewAnswer;
pub use self::replay::ReplayAnswer;

/// Lets the preview's buttons, which are outside the form, submit it.
const FORM: &str = "policy";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Edited {
    pub id: TemplateId,
    /// The version that the form was loaded from.
    pub base: u32,
}

/// Initial form values for a new policy that aren't part of the policy body.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Start {
    /// The targets to bind to, as a value of [`AppliesTo`](crate::server_functions::policies::applies_to::AppliesTo).
    pub applies_to: String,
    /// Comma-separated names of required teams that don't exist yet.
    pub new_teams: String,
    pub creates_teams: bool,
}

impl Start {
    /// Returns the policy body with these defaults applied, and the names of the teams to create with it.
    pub fn applied(&self, stored: &PolicyBody) -> (PolicyBody, Vec<String>) {
        let Self { applies_to, new_teams, .. } = self.clone();
        let form = PolicyForm { applies_to, new_teams, ..PolicyForm::default() };
        let (mut body, new_teams) = (stored.clone(), form.new_team_names());
        body.quorum.required_team_ids.extend(new_teams.clone());
        if form.applies_to().is_some() {
            let start = form.body();
            body.scope = start.scope;
            body.conditions.environments.extend(start.conditions.environments);
        }
        (body, new_teams)
    }
}

/// The policy form with its live preview. Submitted values take precedence over stored ones.
#[component]
pub fn Editor(
    /// The previous submission, if any.
    form: Filled,
    /// The initial values.
    stored: PolicyBody,
    /// The form's current content, for the preview.
    draft: Draft,
    options: Options,
    /// `None` when creating a policy.
    #[prop(optional_no_strip)]
    edited: Option<Edited>,
    /// The names of the resources that the edited policy is bound to.
    #[prop(optional)]
    bound: Vec<String>,
    #[prop(optional)] start: Start,
    /// The draft's comparison with the current version and its findings, if the submission had changes.
    #[prop(optional_no_strip)]
    comparison: Option<ComparisonView>,
    /// The result of replaying past requests against the draft, if a preview was requested.
    #[prop(optional_no_strip)]
    replay: Option<Result<ReplayView, Refused>>,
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
    // The form was returned to show a preview, not because of an error.
    let previewed = form.refused.as_ref().is_some_and(|refused| refused.status == PREVIEWED);
    // If someone else saved a version first, the page itself reports the conflict and links to the changes.
    let overtaken = form.overtaken();
    let question = form.clone();
    let form = labelled(form);
    let used = Used::of(&form, &stored);
    let problems = if previewed || overtaken { Vec::new() } else { form.problems(&LABELS) };
    let typed = Typed::new(form);
    let (said, error) = (typed.value("reason", ""), typed.error("reason"));
    // A new policy rarely applies to a protected resource, so collapse the reason field until it's needed.
    let reason = if edited.is_some() {
        view! { <Card title=t!(editor.reason_title)><Reason id="reason" typed=said error /></Card> }.into_any()
    } else {
        let open = !said.is_empty() || error.is_some();
        view! { <Disclosure summary=t!(editor.add_reason) open><Reason id="reason" typed=said error /></Disclosure> }
            .into_any()
    };
    let start = edited.is_none().then_some(start);
    let edited = match edited {
        Some(Edited { id, base }) => view! {
            <input type="hidden" name="id" value=id.to_string() />
            <input type="hidden" name="baseVersion" value=base.to_string() />
        }
        .into_any(),
        None => view! { <Once /> }.into_any(),
    };
    let suggested = suggested(&options);
    let note = previewed.then(|| view! { <p class="text-sm text-muted">{t!(editor.not_saved_yet)}</p> });
    view! {
        <div class="split split-wide">
            <Form action id=FORM>
                <ErrorSummary errors=problems />
                <LockedOut form=question />
                {edited}
                <RuleCard form=typed stored=stored.clone() options=options.clone() start bound />
                <ConditionsCard form=typed stored options used />
                {reason}
                {suggested}
                <div class="save-bar">
                    <Button variant=Variant::Primary>{submit}</Button>
                    <LinkButton href=back variant=Variant::Ghost>{t!(editor.discard)}</LinkButton>
                    <LinkButton href="#preview" variant=Variant::Ghost class="save-bar-preview">{t!(editor.preview)}</LinkButton>
                </div>
            </Form>
            <aside id="preview" aria-label=t!(preview.label) class=if previewed { "stack max-lg:order-first" } else { "stack" }>
                {note}
                <Comparison form=FORM first=comparison />
                <LivePreview first=draft />
                <ReplayDraft form=FORM first=replay />
            </aside>
        </div>
    }
}

/// Replaces field names in error messages with the fields' labels.
fn labelled(mut form: Filled) -> Filled {
    for message in form.refused.iter_mut().flat_map(|refused| refused.errors.values_mut()) {
        *message = in_labels(message);
    }
    form
}

/// Renders the suggestion lists for the pickers.
fn suggested(options: &Options) -> impl IntoView + use<> {
    let named =
        |text: &String, value: &String| Suggestion { text: text.clone(), value: value.clone(), label: String::new() };
    let names = |choices: &[Choice]| choices.iter().map(|choice| named(&choice.label, &choice.value)).collect();
    let mut environments: Vec<_> = options.environments.iter().map(|name| named(name, name)).collect();
    environments.sort_by_cached_key(|environment| sort_key(&environment.text));
    view! {
        <Suggested kind=Kind::Members known=options.addresses.clone() />
        <Suggested kind=Kind::Teams known=names(&options.teams) />
        <Suggested kind=Kind::OrgRoles known=names(&options.roles) />
        <Suggested kind=Kind::Environments known=environments />
    }
}
