//! The editor of a policy: every field, by the names in which errors come back.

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

/// The id of the form, for the preview's button beside it.
const FORM: &str = "policy";

/// Which version is being edited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Edited {
    pub id: TemplateId,
    /// The version that the form was made from.
    pub base: u32,
}

/// What a new policy starts with besides its content.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Start {
    /// Where it applies: a value of [`AppliesTo`](crate::server_functions::policies::applies_to::AppliesTo).
    pub applies_to: String,
    /// The teams that it needs and that don't exist, separated by commas.
    pub new_teams: String,
    /// Whether the reader can create teams.
    pub creates_teams: bool,
}

impl Start {
    /// What the form says before anyone changes it, and the names of the teams that are created with it.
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

/// The editor. What was typed goes before what is stored.
#[component]
pub fn Editor(
    /// The form as it came back, if it did.
    form: Filled,
    /// What it starts from.
    stored: PolicyBody,
    /// What the form says, for the preview.
    draft: Draft,
    /// What can be chosen.
    options: Options,
    /// The policy that is edited; none while it is created.
    #[prop(optional_no_strip)]
    edited: Option<Edited>,
    /// Where the policy that is edited is bound.
    #[prop(optional)]
    bound: Vec<String>,
    /// What a new policy starts with.
    #[prop(optional)]
    start: Start,
    /// How the form compares with the current version and what is wrong with it, if it came back changed.
    #[prop(optional_no_strip)]
    comparison: Option<ComparisonView>,
    /// What it would have done, where its preview was asked for.
    #[prop(optional_no_strip)]
    replay: Option<Result<ReplayView, Refused>>,
    /// Where the form posts to.
    #[prop(into)]
    action: String,
    /// What the primary button says.
    #[prop(into)]
    submit: String,
    /// The page to go back to without saving.
    #[prop(into)]
    back: String,
) -> impl IntoView {
    // It came back with its preview, and not because something is wrong.
    let previewed = form.refused.as_ref().is_some_and(|refused| refused.status == PREVIEWED);
    // Whose form was overtaken is told so by the page, with the way to what changed.
    let overtaken = form.overtaken();
    let question = form.clone();
    let form = labelled(form);
    let used = Used::of(&form, &stored);
    let problems = if previewed || overtaken { Vec::new() } else { form.problems(&LABELS) };
    let typed = Typed::new(form);
    let (said, error) = (typed.value("reason", ""), typed.error("reason"));
    // Where a new policy applies is seldom protected already, so its reason stays folded until it's missed.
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

/// The form with the labels of fields where messages name them.
fn labelled(mut form: Filled) -> Filled {
    for message in form.refused.iter_mut().flat_map(|refused| refused.errors.values_mut()) {
        *message = in_labels(message);
    }
    form
}

/// What the pickers suggest.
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
