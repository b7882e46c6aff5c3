//! Rotates an executor's signing secret.

use super::begin_write;
use crate::store::audit::events;
use crate::store::audit::events::EventSubject;
use crate::store::outgoing::executors as store;
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::ids::ExecutorId;
use messages::webhooks::{RotateBody, SecretRotated};

/// Rotates the secret. As with webhooks, messages are signed with both the old and the new secret for
/// `keepPreviousHours`.
#[operation]
pub async fn rotate(
    system: &System,
    caller: &Caller,
    id: ExecutorId,
    body: &RotateBody,
) -> Result<SecretRotated, Error> {
    let (tx, resources) = begin_write(system, caller).await?;
    let mut executor = store::lock(&tx, caller.organization, id).await?;
    let hours = body.validate()?;
    let previous_valid_until = executor.secrets.rotate(hours, system.now());
    store::update(&tx, &executor).await?;
    let detail = EventDetail::ExecutorSecretRotated { previous_hours: hours };
    events::record(&tx, system, caller, EventSubject::for_executor(executor.place, &resources), detail).await?;
    tx.commit().await?;
    Ok(SecretRotated { secret: executor.secrets.current.reveal().to_string(), previous_valid_until })
}
