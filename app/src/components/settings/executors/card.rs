//! The "Execution" section on the settings page of a project or cluster.

use governance::Place;
use governance::execution::LIMIT_DEFAULT;
use governance::wire::executors::{ExecutionRow, ExecutorChange, ExecutorView};
use leptos::prelude::*;
use words::view;

use super::{ExecutionTable, ExecutorFields, LABELS};
use crate::components::ShownOnce;
use crate::components::settings::Destructive;
use crate::components::settings::webhooks::{RotateCard, look_again};
use crate::form;
use crate::form::{Once, Typed};
use crate::kit::{Button, Card, Checkbox, Disclosure, ErrorSummary, Form, Variant};
use crate::moment::Moment;
use crate::server_functions::executors::{CreateExecutor, DeleteExecutor, RotateExecutorSecret, UpdateExecutor};

const SAYS: &str = t!(executors.description);

/// The executor of a project or cluster, with its recent executions.
#[derive(Clone, Debug)]
pub struct Executing {
    /// The project or cluster.
    pub place: Place,
    /// `None` if requesters run their own requests.
    pub executor: Option<ExecutorView>,
    /// Newest first.
    pub last: Vec<ExecutionRow>,
}

/// Shows a form to add an executor, or the existing executor's settings, secret and recent executions.
#[component]
pub fn ExecutionSection(executing: Executing, moment: Moment) -> impl IntoView {
    let Executing { place, executor, last } = executing;
    match executor {
        None => view! { <ByCallers place /> }.into_any(),
        Some(executor) => view! { <ByWebhook executor last moment /> }.into_any(),
    }
}

#[component]
fn ByCallers(place: Place) -> impl IntoView {
    let form = Typed::new(form::of::<CreateExecutor>());
    let stored =
        ExecutorChange { url: String::new(), actions: Vec::new(), time_limit_minutes: LIMIT_DEFAULT, enabled: true };
    let (name, id) = match place {
        Place::Cluster(id) => ("cluster", id.to_string()),
        Place::Project(id) => ("project", id.to_string()),
        Place::Organization | Place::Environment(_) => ("project", String::new()),
    };
    view! {
        <Card title=t!(executors.title) description=SAYS id="execution">
            <div class="grid gap-3">
                <p>{t!(executors.none)}</p>
                <Disclosure summary=t!(executors.add) open=form.is_refused()>
                    <Form action={form::action::<CreateExecutor>()}>
                        <ErrorSummary errors=form.problems(&LABELS) />
                        <input type="hidden" name=name value=id />
                        <Once />
                        <ExecutorFields form stored />
                        <div class="actions"><Button variant=Variant::Primary>{t!(executors.add_submit)}</Button></div>
                    </Form>
                </Disclosure>
            </div>
        </Card>
    }
}

#[component]
fn ByWebhook(executor: ExecutorView, last: Vec<ExecutionRow>, moment: Moment) -> impl IntoView {
    let form = Typed::new(form::of::<UpdateExecutor>());
    let stored = ExecutorChange {
        url: executor.url.clone(),
        actions: executor.actions.iter().map(|action| action.key().to_owned()).collect(),
        time_limit_minutes: executor.time_limit_minutes,
        enabled: executor.enabled,
    };
    let checked = form.chosen("enabled", "true", executor.enabled);
    let state = if executor.enabled { t!(executors.active) } else { t!(executors.inactive) };
    let open = last.iter().any(|row| !row.execution.state.is_final());
    let again = look_again([open.then_some(moment.now)], moment.now);
    let list = (!last.is_empty()).then(|| {
        view! {
            <Card title=t!(executors.executions) flush=true><ExecutionTable executions=last moment /></Card>
        }
    });
    view! {
        {form::secret().map(|secret| view! { <SecretShown secret /> })}
        <ErrorSummary title=t!(executors.rotate_failed) errors={form::of::<RotateExecutorSecret>().problems(&[])} />
        <ErrorSummary title=t!(executors.remove_failed) errors={form::of::<DeleteExecutor>().problems(&[])} />
        <Card title=t!(executors.title) description=SAYS id="execution">
            <div class="grid gap-3">
                <p>{state}</p>
                <Form action={form::action::<UpdateExecutor>()}>
                    <ErrorSummary errors=form.problems(&LABELS) />
                    <input type="hidden" name="id" value=executor.id.to_string() />
                    <ExecutorFields form stored />
                    <Checkbox
                        name="enabled"
                        label=t!(executors.enabled)
                        hint=t!(executors.enabled_hint)
                        checked
                    />
                    <div class="actions"><Button variant=Variant::Primary>{t!(executors.save)}</Button></div>
                </Form>
            </div>
        </Card>
        <div id="executions" data-live="" data-live-again=again>{list}</div>
        <RotateCard
            id=executor.id.to_string()
            name=t!(executors.rotate_name)
            title=t!(executors.secret)
            action={form::action::<RotateExecutorSecret>()}
            previous_until=executor.previous_secret_until
            moment
        />
        <Destructive
            id="remove-executor"
            title=t!(executors.remove)
            text=t!(executors.remove_text)
            question=t!(executors.remove_question)
            action={form::action::<DeleteExecutor>()}
            target=executor.id.to_string()
        />
    }
}

#[component]
fn SecretShown(secret: String) -> impl IntoView {
    view! {
        <ShownOnce
            title=t!(executors.secret_once_title)
            text=t!(executors.secret_once_text)
            secret
            copy=t!(executors.copy_secret)
        />
    }
}
