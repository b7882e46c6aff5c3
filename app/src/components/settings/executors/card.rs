//! The "Runs" section on the settings page of a project or cluster.

use governance::Place;
use governance::delivery::execution::DEFAULT_LIMIT_MINUTES;
use governance::wire::executors::{ExecutionRow, ExecutorChange, ExecutorView};
use leptos::prelude::*;
use service::revisions::Record;
use words::view;

use super::{ExecutionTable, ExecutorFields, FIELD_LABELS};
use crate::components::OneTimeSecretCard;
use crate::components::settings::DestructiveActionCard;
use crate::components::settings::webhooks::{RotateSecretCard, poll_delay_ms};
use crate::form;
use crate::form::{FormHandle, IdempotencyKeyInput, RevisionInput};
use crate::kit::{Button, Card, Checkbox, Disclosure, ErrorSummary, Form, Variant};
use crate::moment::Moment;
use crate::server_functions::executors::{CreateExecutor, DeleteExecutor, RotateExecutorSecret, UpdateExecutor};

const DESCRIPTION: &str = t!(executors.description);

/// The executor of a project or cluster, with its recent executions.
#[derive(Clone, Debug)]
pub struct ExecutionSectionData {
    /// The project or cluster.
    pub place: Place,
    /// `None` if requesters run their own requests.
    pub executor: Option<ExecutorView>,
    /// Newest first.
    pub recent_executions: Vec<ExecutionRow>,
}

/// Shows a form to add an executor, or the existing executor's settings, secret and recent executions.
#[component]
pub fn ExecutionSection(data: ExecutionSectionData, moment: Moment) -> impl IntoView {
    let ExecutionSectionData { place, executor, recent_executions: last } = data;
    match executor {
        None => view! { <AddExecutorCard place /> }.into_any(),
        Some(executor) => view! { <ExecutorDetails executor recent_executions=last moment /> }.into_any(),
    }
}

#[component]
fn AddExecutorCard(place: Place) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<CreateExecutor>());
    let stored = ExecutorChange {
        url: String::new(),
        actions: Vec::new(),
        time_limit_minutes: DEFAULT_LIMIT_MINUTES,
        enabled: true,
    };
    let (name, id) = match place {
        Place::Cluster(id) => ("cluster", id.to_string()),
        Place::Project(id) => ("project", id.to_string()),
        Place::Organization | Place::Environment(_) => ("project", String::new()),
    };
    view! {
        <Card title=t!(executors.title) description=DESCRIPTION id="execution">
            <div class="grid gap-3">
                <p>{t!(executors.none)}</p>
                <Disclosure summary=t!(executors.add) open=form.is_refused()>
                    <Form action={form::action::<CreateExecutor>()}>
                        <ErrorSummary errors=form.problems(&FIELD_LABELS) />
                        <input type="hidden" name=name value=id />
                        <IdempotencyKeyInput />
                        <ExecutorFields form stored />
                        <div class="actions"><Button variant=Variant::Primary>{t!(executors.add_submit)}</Button></div>
                    </Form>
                </Disclosure>
            </div>
        </Card>
    }
}

#[component]
fn ExecutorDetails(executor: ExecutorView, recent_executions: Vec<ExecutionRow>, moment: Moment) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateExecutor>());
    let record = Record::Executor(executor.id);
    let stored = ExecutorChange {
        url: executor.url.clone(),
        actions: executor.actions.iter().map(|action| action.key().to_owned()).collect(),
        time_limit_minutes: executor.time_limit_minutes,
        enabled: executor.enabled,
    };
    let checked = form.is_selected("enabled", "true", executor.enabled);
    let state = if executor.enabled { t!(executors.active) } else { t!(executors.inactive) };
    let has_unfinished = recent_executions.iter().any(|row| !row.execution.state.is_final());
    let poll_interval = poll_delay_ms([has_unfinished.then_some(moment.now)], moment.now);
    let list = (!recent_executions.is_empty()).then(|| {
        view! {
            <Card title=t!(executors.executions) flush=true><ExecutionTable executions=recent_executions moment /></Card>
        }
    });
    view! {
        {form::secret().map(|secret| view! { <NewExecutorSecret secret /> })}
        <ErrorSummary title=t!(executors.rotate_failed) errors={form::state_for::<RotateExecutorSecret>().problems(&[])} />
        <ErrorSummary title=t!(executors.remove_failed) errors={form::state_for::<DeleteExecutor>().problems(&[])} />
        <Card title=t!(executors.title) description=DESCRIPTION id="execution">
            <div class="grid gap-3">
                <p>{state}</p>
                <Form action={form::action::<UpdateExecutor>()}>
                    <ErrorSummary errors=form.problems(&FIELD_LABELS) />
                    <RevisionInput record form />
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
        <div id="executions" data-live="" data-live-again=poll_interval>{list}</div>
        <RotateSecretCard
            id=executor.id.to_string()
            name=t!(executors.rotate_name)
            title=t!(executors.secret)
            action={form::action::<RotateExecutorSecret>()}
            previous_until=executor.previous_secret_until
            moment
        />
        <DestructiveActionCard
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
fn NewExecutorSecret(secret: String) -> impl IntoView {
    view! {
        <OneTimeSecretCard
            title=t!(executors.secret_once_title)
            text=t!(executors.secret_once_text)
            secret
            copy=t!(executors.copy_secret)
        />
    }
}
