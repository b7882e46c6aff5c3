//! The simulator's form. It submits with GET and works without JavaScript.

use std::collections::BTreeMap;

use governance::wire::directory::{ClusterView, MemberView, ProjectView};
use governance::zone::Tz;
use leptos::prelude::*;
use words::view;

use super::wanted::Wanted;
use crate::components::people::PeopleList;
use crate::kit::{Button, Card, Choice, Field, FormRow, Glyph, LinkButton, Select, Size, TextArea, TextInput, Variant};
use crate::pages::requests::fields;

/// The data for the form's pickers.
pub struct Choices {
    pub members: Vec<MemberView>,
    pub projects: Vec<ProjectView>,
    pub clusters: Vec<ClusterView>,
    pub zone: Tz,
}

/// The form for the request to simulate and its reviews.
#[component]
pub fn SimulatorForm(
    wanted: Wanted,
    choices: Choices,
    /// Error messages by field name.
    errors: BTreeMap<String, String>,
) -> impl IntoView {
    let Choices { members, projects, clusters, zone } = choices;
    let error = |field: &str| errors.get(field).cloned();
    let (environments, projects) = (fields::environments(&projects), fields::projects(&projects));
    let clusters = fields::clusters(&clusters);
    let [of_actor, of_action, of_project, of_cluster, of_at, of_reason] =
        ["actor", "action", "target.project", "target.cluster", "at", "reason"].map(error);
    let of_environment = error("target.environment").or_else(|| error("target"));
    let active = members.into_iter().filter(|member| member.active);
    let people: Vec<_> = active.map(|member| (member.name, member.email)).collect();
    let rows = reviews(&wanted, &errors).collect_view();
    let when = wanted.local(zone);
    view! {
        <form method="get" action="/simulator" class="form" id="simulation">
            // Pressing Enter in a field activates the first button, which would otherwise add or remove a review.
            <button class="sr-only" tabindex="-1" aria-hidden="true"></button>
            <PeopleList id="everyone" people />
            <Card title=t!(simulator.request_title)>
                <div class="form">
                    <Field name="actor" label=t!(simulator.requester_label) error=of_actor hint=t!(simulator.requester_hint)>
                        <TextInput value=wanted.actor autocomplete="off" attr:list="everyone" />
                    </Field>
                    <Field name="action" label=t!(simulator.action_label) required=true error=of_action>
                        <Select choices=fields::every_action() selected=wanted.action blank=t!(simulator.choose_action) />
                    </Field>
                    <Field name="environment" label=t!(simulator.environment_label) error=of_environment>
                        <Select choices=environments selected=wanted.environment blank=t!(simulator.no_environment) />
                    </Field>
                    <FormRow>
                        <Field name="project" label=t!(simulator.project_label) error=of_project hint=t!(simulator.project_hint)>
                            <Select choices=projects selected=wanted.project blank=t!(simulator.no_project) />
                        </Field>
                        <Field name="cluster" label=t!(simulator.cluster_label) error=of_cluster hint=t!(simulator.cluster_hint)>
                            <Select choices=clusters selected=wanted.cluster blank=t!(simulator.no_cluster) />
                        </Field>
                    </FormRow>
                    <Field name="at" label=t!(simulator.when_label_with_zone, zone) error=of_at hint=t!(simulator.when_hint)>
                        <TextInput kind="datetime-local" value=when />
                    </Field>
                    <Field name="reason" label=t!(simulator.reason_label) error=of_reason hint=t!(simulator.reason_hint)>
                        <TextArea rows=2 value=wanted.reason />
                    </Field>
                </div>
            </Card>
            <Card title=t!(simulator.reviews_title) description=t!(simulator.reviews_description)>
                <div class="form">
                    {rows}
                    <div><Button name="add" value="1" size=Size::Small icon=Glyph::Plus>{t!(simulator.add_review)}</Button></div>
                </div>
            </Card>
            <div class="save-bar">
                <Button variant=Variant::Primary icon=Glyph::Play>{t!(simulator.submit)}</Button>
                <LinkButton href="/simulator" variant=Variant::Ghost>{t!(simulator.start_over)}</LinkButton>
            </div>
        </form>
    }
}

/// Renders a row for each review, followed by empty rows for new ones.
fn reviews(wanted: &Wanted, errors: &BTreeMap<String, String>) -> impl Iterator<Item = AnyView> {
    let given = wanted.reviews.iter().cloned().map(Some);
    let rows = given.chain(std::iter::repeat_n(None, wanted.blank)).collect::<Vec<_>>();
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
