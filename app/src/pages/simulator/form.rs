//! The simulator's form. It submits with GET and works without JavaScript.

use crate::components::datalist::{Suggestion, datalist};
use crate::components::people::PeopleList;
use crate::kit::Card;
use crate::kit::CheckboxGroup;
use crate::kit::LinkButton;
use crate::kit::Size;
use crate::kit::TextArea;
use std::collections::BTreeMap;

use governance::payloads::danger::Danger;
use governance::timing::options::OptionsBody;
use governance::timing::zone::Tz;
use governance::wire::directory::{ClusterView, ProjectView};
use leptos::prelude::*;
use words::view;

use super::input::{ROUTINE, SimulatorInput};
use crate::kit::{Button, Choice, Disclosure, Field, FormRow, Glyph, Select, TextInput, Variant};
use crate::pages::filters::{MAX_LISTED_ENVIRONMENTS, environment_name_choices};
use crate::pages::requests::fields;

/// The data for the form's pickers.
pub struct SimulatorChoices {
    /// The name and email address of each active member.
    pub people: Vec<(String, String)>,
    pub projects: Vec<ProjectView>,
    pub clusters: Vec<ClusterView>,
    pub zone: Tz,
}

/// The form for the request to simulate and its reviews.
#[component]
pub fn SimulatorForm(
    mut input: SimulatorInput,
    choices: SimulatorChoices,
    /// Error messages by field name.
    errors: BTreeMap<String, String>,
) -> impl IntoView {
    let SimulatorChoices { people, projects, clusters, zone } = choices;
    let error = |field: &str| errors.get(field).cloned();
    let environment_error = error("target.environment").or_else(|| error("target"));
    let environments = fields::environment_choices(&projects);
    let (environment, project_hint) = if environments.len() <= MAX_LISTED_ENVIRONMENTS {
        let selected = input.environment.clone();
        let field = view! {
            <Field name="environment" label=t!(simulator.environment_label) error=environment_error>
                <Select choices=environments selected blank=t!(simulator.no_environment) />
            </Field>
        };
        (field.into_any(), t!(simulator.project_hint))
    } else {
        (environment_name_field(&mut input, &projects, environment_error), "")
    };
    let projects = fields::project_choices(&projects);
    let clusters = fields::cluster_choices(&clusters);
    let [actor_error, action_error, project_error, cluster_error, time_error, reason_error] =
        ["actor", "action", "target.project", "target.cluster", "at", "reason"].map(error);
    let rows = review_rows(&input, &errors).collect_view();
    let dangers = Danger::ALL.map(|danger| Choice::new(danger.into_str(), danger.title()));
    let kinds: Vec<_> = std::iter::once(Choice::new(ROUTINE, t!(simulator.routine))).chain(dangers).collect();
    let (when, options) = (input.local_time(zone), option_fields(input.options.clone(), &errors));
    view! {
        <form method="get" action="/simulator" class="form" id="simulation">
            // Pressing Enter in a field activates the first button, which would otherwise add or remove a review.
            <button class="sr-only" tabindex="-1" aria-hidden="true"></button>
            <PeopleList id="everyone" people />
            <Card title=t!(simulator.request_title)>
                <div class="form">
                    <Field name="actor" label=t!(simulator.requester_label) error=actor_error hint=t!(simulator.requester_hint)>
                        <TextInput value=input.actor autocomplete="off" attr:list="everyone" />
                    </Field>
                    <Field name="action" label=t!(simulator.action_label) required=true error=action_error>
                        <Select choices=fields::all_action_choices() selected=input.action blank=t!(simulator.choose_action) />
                    </Field>
                    {environment}
                    <FormRow>
                        <Field name="project" label=t!(simulator.project_label) error=project_error hint=project_hint>
                            <Select choices=projects selected=input.project blank=t!(simulator.no_project) />
                        </Field>
                        <Field name="cluster" label=t!(simulator.cluster_label) error=cluster_error hint=t!(simulator.cluster_hint)>
                            <Select choices=clusters selected=input.cluster blank=t!(simulator.no_cluster) />
                        </Field>
                    </FormRow>
                    <Field name="at" label=t!(simulator.when_label_with_zone, zone) error=time_error hint=t!(simulator.when_hint)>
                        <TextInput kind="datetime-local" value=when />
                    </Field>
                    <Field name="reason" label=t!(simulator.reason_label) error=reason_error hint=t!(simulator.reason_hint)>
                        <TextArea rows=2 value=input.reason />
                    </Field>
                    <CheckboxGroup name="changes" legend=t!(simulator.changes_label) choices=kinds selected=input.changes hint=t!(simulator.changes_hint) />
                    {options}
                </div>
            </Card>
            <Card title=t!(simulator.reviews_title) description=t!(simulator.reviews_description)>
                <div class="form">
                    {rows}
                    <div><Button name="add" value="1" size=Size::Small icon=Glyph::Plus>{t!(simulator.add_review)}</Button></div>
                </div>
            </Card>
            <div class="actions">
                <Button variant=Variant::Primary icon=Glyph::Play>{t!(simulator.submit)}</Button>
                <LinkButton href="/simulator" variant=Variant::Ghost>{t!(simulator.start_over)}</LinkButton>
            </div>
        </form>
    }
}

/// Takes an environment's name within its project, because there are too many environments to list.
fn environment_name_field(input: &mut SimulatorInput, projects: &[ProjectView], error: Option<String>) -> AnyView {
    let mut value = input.environment.clone();
    for project in projects {
        if let Some(environment) = project.environments.iter().find(|one| one.id.to_string() == input.environment) {
            (input.project, value) = (project.slug.clone(), environment.name.clone());
        }
    }
    let names = environment_name_choices(projects, &[]);
    let names = names
        .iter()
        .take(MAX_LISTED_ENVIRONMENTS)
        .map(|name| Suggestion { text: &name.value, ..Suggestion::default() });
    view! {
        {datalist("environment-names", names)}
        <Field name="environment" label=t!(simulator.environment_label) error hint=t!(simulator.environment_name_hint)>
            <TextInput value autocomplete="off" attr:list="environment-names" />
        </Field>
    }
    .into_any()
}

fn option_fields(options: OptionsBody, errors: &BTreeMap<String, String>) -> AnyView {
    let OptionsBody { not_before, not_after, artifact, ticket } = options;
    let open = [&not_before, &not_after, &artifact, &ticket].into_iter().flatten().any(|text| !text.is_empty());
    let field = |name: &'static str, label: &'static str, kind: &'static str, value: Option<String>| {
        let error = errors.get(name).cloned();
        view! { <Field name label error><TextInput kind value=value.unwrap_or_default() autocomplete="off" /></Field> }
    };
    let times = (
        field("notBefore", t!(timing.not_before_label), "datetime-local", not_before),
        field("notAfter", t!(timing.not_after_label), "datetime-local", not_after),
    );
    let names = (
        field("artifact", t!(timing.artifact_label), "text", artifact),
        field("ticket", t!(timing.ticket_label), "text", ticket),
    );
    view! {
        <Disclosure summary=t!(timing.options_summary) open>
            <div class="form"><FormRow>{times}</FormRow> <FormRow>{names}</FormRow></div>
        </Disclosure>
    }
    .into_any()
}

/// Renders a row for each review, followed by empty rows for new ones.
fn review_rows(input: &SimulatorInput, errors: &BTreeMap<String, String>) -> impl Iterator<Item = AnyView> {
    let filled = input.reviews.iter().cloned().map(Some);
    let rows = filled.chain(std::iter::repeat_n(None, input.blank_rows)).collect::<Vec<_>>();
    let errors: Vec<_> = (0..rows.len()).map(|at| errors.get(&format!("reviews[{at}].by")).cloned()).collect();
    rows.into_iter().zip(errors).enumerate().map(|(at, (row, error))| {
        let number = at + 1;
        let remove = row.is_some().then(|| {
            view! {
                <Button name="remove" value=at.to_string() variant=Variant::Ghost icon=Glyph::Trash2 label=t!(simulator.remove_review, number) />
            }
        });
        let (by, verdict) = row.unwrap_or_default();
        let verdicts = vec![Choice::new("approve", t!(simulator.verdict_approves)), Choice::new("reject", t!(simulator.verdict_rejects))];
        view! {
            <div class="review-row">
                <Field name="by" id=format!("by-{number}") label=t!(simulator.reviewer_label, number) error>
                    <TextInput value=by autocomplete="off" attr:list="everyone" />
                </Field>
                <Select name="verdict" id=format!("verdict-{number}") label=t!(simulator.verdict_label, number) choices=verdicts selected=verdict />
                {remove}
            </div>
        }
        .into_any()
    })
}
