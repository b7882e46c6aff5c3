//! Updates an executor.

use super::{begin_write, view};
use crate::store::audit::events;
use crate::store::audit::events::EventSubject;
use crate::store::outgoing::{executions, executors as store};
use crate::webhooks::describe_new_url;
use crate::{Caller, Error, System};
use chrono::TimeDelta;
use governance::event::EventDetail;
use governance::ids::ExecutorId;
use governance::timing::time::length_in_words;
use governance::wire::executors::{ExecutorChange, ExecutorView};
use messages::outgoing::ExecutorSettings;

/// Updates an executor's URL, actions, time limit and enabled state.
///
/// Requests that were already sent stay with the executor, at the URL that it had when they were claimed. They fail if
/// the executor is disabled before it acknowledges them. Unsent requests that it no longer covers become claimable by
/// callers again.
#[operation]
pub async fn change(
    system: &System,
    caller: &Caller,
    id: ExecutorId,
    body: &ExecutorChange,
) -> Result<ExecutorView, Error> {
    let (tx, resources) = begin_write(system, caller).await?;
    let mut executor = store::lock(&tx, caller.organization, id).await?;
    let settings = ExecutorSettings::validate(body, resources.actions(), system.egress())?;
    let mut changes = Vec::new();
    if executor.url != settings.endpoint.as_str() {
        changes.push(describe_new_url(&executor.url, &settings.endpoint));
    }
    if executor.actions != settings.actions {
        let [before, after] = [&executor.actions, &settings.actions].map(|actions| {
            let names = Vec::from_iter(actions.iter().map(|action| resources.actions().short_name(*action)));
            if names.is_empty() { t!(webhooks.all_requests).to_owned() } else { names.join(", ") }
        });
        changes.push(t!(webhooks.changed_actions, before, after));
    }
    if executor.limit_minutes != settings.limit_minutes {
        let [before, after] = [executor.limit_minutes, settings.limit_minutes]
            .map(|minutes| length_in_words(TimeDelta::minutes(minutes.into())));
        changes.push(t!(webhooks.changed_limit, before, after));
    }
    if executor.enabled != settings.enabled {
        changes.push(if settings.enabled { t!(webhooks.turned_on) } else { t!(webhooks.turned_off) }.to_owned());
    }
    executor.url = settings.endpoint.to_string();
    executor.actions = settings.actions;
    executor.limit_minutes = settings.limit_minutes;
    executor.enabled = settings.enabled;
    store::update(&tx, &executor).await?;
    executions::withdraw_unhandled(&tx, &executor.route()).await?;
    if !changes.is_empty() {
        let detail = EventDetail::ExecutorChanged { change: changes.join("; ") };
        events::record(&tx, system, caller, EventSubject::for_executor(executor.place, &resources), detail).await?;
    }
    tx.commit().await?;
    Ok(view(system, executor, &resources))
}
