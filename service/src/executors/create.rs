//! Creates an executor.

use super::{begin_write, view};
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::audit::events::EventSubject;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::outgoing::executors::{self as store, Executor};
use crate::store::outgoing::signing::SigningSecrets;
use crate::{Caller, Error, Idempotency, System};
use governance::event::EventDetail;
use governance::wire::executors::{ExecutorBody, ExecutorCreated};
use governance::{FieldErrors, Place, Resources};
use messages::outgoing::ExecutorSettings;

/// Creates an executor for a project or cluster, and returns its secret this one time. The executor runs requests that
/// are approved from now on.
///
/// Fails with [`Error::Conflict`] if the idempotency key has already created an executor, because the secret can't be
/// shown again.
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: ExecutorBody,
    key: Option<&Idempotency>,
) -> Result<ExecutorCreated, Error> {
    let body = &body;
    retry_on_conflict(key, || async {
        let (tx, resources) = begin_write(system, caller).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let message = t!(webhooks.executor_already_created, id);
            return Err(Error::Conflict(message));
        }
        let executor = validate(&tx, system, caller, body, &resources).await?;
        store::insert(&tx, &executor).await?;
        let actions = executor.actions.iter().map(|action| action.key().to_owned()).collect();
        let detail = EventDetail::ExecutorCreated { host: executor.host(), actions };
        events::record(&tx, system, caller, EventSubject::for_executor(executor.place, &resources), detail).await?;
        record_created(&tx, caller, key, executor.id.0, system.now()).await?;
        tx.commit().await?;
        let secret = executor.secrets.current.reveal().to_string();
        Ok(ExecutorCreated { executor: view(system, executor, &resources), secret })
    })
    .await
}

/// Validates the body and builds the executor. The project or cluster must not have one yet.
async fn validate(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    body: &ExecutorBody,
    resources: &Resources,
) -> Result<Executor, Error> {
    let mut errors = FieldErrors::default();
    let place = body.place(resources).map_err(|field_errors| errors.0.extend(field_errors.0)).ok();
    let settings = ExecutorSettings::validate(&body.change(), resources.actions(), system.egress());
    let settings = settings.map_err(|field_errors| errors.0.extend(field_errors.0)).ok();
    let others = store::list(tx, caller.organization).await?;
    match place {
        Some(place @ Place::Project(_)) if others.iter().any(|other| other.place == place) => {
            errors.add("project", t!(webhooks.has_executor));
        }
        Some(place) if others.iter().any(|other| other.place == place) => {
            errors.add("cluster", t!(webhooks.has_executor));
        }
        _ => {}
    }
    errors.or(())?;
    let (Some(place), Some(settings)) = (place, settings) else {
        return Err(Error::internal("a validated executor lacks its place or settings"));
    };
    Ok(Executor {
        id: system.new_id(),
        organization: caller.organization,
        place,
        url: settings.endpoint.to_string(),
        actions: settings.actions,
        secrets: SigningSecrets::random(),
        limit_minutes: settings.limit_minutes,
        enabled: settings.enabled,
        created_at: system.now(),
    })
}
