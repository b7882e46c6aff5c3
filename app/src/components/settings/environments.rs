//! Lists a project's environments, with a form to add one.

use governance::wire::directory::ClusterView;
use governance::wire::directory::EnvironmentView;
use governance::wire::directory::ProjectView;
use leptos::prelude::*;
use words::view;

use super::{ENVIRONMENT_LABELS, EnvironmentFields, format_labels};
use crate::form::{self, FormHandle, IdempotencyKeyInput};
use crate::kit::{
    Badge, Button, Card, Cell, Chip, Column, Disclosure, EmptyState, ErrorSummary, Form, Glyph, Row, Table, Tone,
};
use crate::server_functions::environments::CreateEnvironment;

/// The prefix for element ids in the new-environment form.
const NEW_FORM_ID_PREFIX: &str = "new-";

/// A table of the project's environments, with a form to add one.
#[component]
pub fn EnvironmentsCard(
    project: ProjectView,
    /// The clusters that can host a new environment.
    clusters: Vec<ClusterView>,
    /// Whether the user can add an environment.
    can_add: bool,
) -> impl IntoView {
    let rows: Vec<_> =
        project.environments.into_iter().map(|environment| view! { <EnvironmentRow environment /> }).collect();
    // Most projects have at least two environments, so expand the form until then.
    let expand_form = rows.len() < 2;
    let list = if rows.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Layers
                title=t!(environments.empty_title)
                text=t!(environments.empty_text)
            />
        }
        .into_any()
    } else {
        let columns = [t!(environments.name), t!(settings.labels), t!(environments.cluster)].map(Column::text).to_vec();
        view! { <Table caption=t!(environments.title) columns>{rows}</Table> }.into_any()
    };
    let new =
        can_add.then(|| view! { <NewEnvironmentForm project=project.id.to_string() clusters expanded=expand_form /> });
    view! {
        <Card title=t!(environments.title) flush=true>
            {list}
            {new}
        </Card>
    }
}

#[component]
fn EnvironmentRow(environment: EnvironmentView) -> impl IntoView {
    let counts_as = environment.counts_as.map(|name| view! { <Badge>{t!(environments.counts_as_badge, name)}</Badge> });
    let cluster = match environment.cluster {
        Some(cluster) => {
            view! { <Chip icon=Glyph::Server href=format!("/settings/clusters/{}", cluster.id)>{cluster.name}</Chip> }
                .into_any()
        }
        None => view! { <span class="text-muted">{t!(settings.none)}</span> }.into_any(),
    };
    let frozen = environment
        .freeze
        .is_some()
        .then(|| view! { <Badge tone=Tone::Info icon=Glyph::Snowflake>{t!(environments.frozen)}</Badge> });
    let labels = format_labels(&environment.labels, &environment.inherited_labels);
    view! {
        <Row>
            <Cell>
                <div class="flex flex-wrap items-center gap-x-2 gap-y-0.5">
                    <a class="cell-title" href=format!("/settings/environments/{}", environment.id)>{environment.name}</a>
                    {counts_as}
                    {frozen}
                </div>
            </Cell>
            <Cell label=t!(settings.labels)><span class="text-muted">{labels}</span></Cell>
            <Cell label=t!(environments.cluster)>{cluster}</Cell>
        </Row>
    }
}

/// The form to add an environment. Starts expanded if `expanded` is set or the last submission was refused.
#[component]
fn NewEnvironmentForm(project: String, clusters: Vec<ClusterView>, expanded: bool) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<CreateEnvironment>());
    let open = expanded || form.is_refused();
    let problems = form.problems(&ENVIRONMENT_LABELS);
    // Prefix the field ids, because the project's form on the same page also has a name and aliases.
    let prefixed = |field: String| if field.is_empty() { field } else { format!("{NEW_FORM_ID_PREFIX}{field}") };
    let problems: Vec<_> = problems.into_iter().map(|(field, message)| (prefixed(field), message)).collect();
    view! {
        <div class="border-t border-line p-4">
            <Disclosure summary=t!(environments.new) open>
                <Form action={form::action::<CreateEnvironment>()}>
                    <ErrorSummary errors=problems />
                    <input type="hidden" name="project" value=project />
                    <IdempotencyKeyInput />
                    <EnvironmentFields form prefix=NEW_FORM_ID_PREFIX clusters />
                    <div class="actions"><Button icon=Glyph::Plus>{t!(environments.add)}</Button></div>
                </Form>
            </Disclosure>
        </div>
    }
}
