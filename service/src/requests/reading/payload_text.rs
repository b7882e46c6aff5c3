//! Returns what a request's page shows of its payload, as plain text.

use super::large_payload::reserve_for_payload;
use super::overview::overview;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::requests::PayloadText;
use reader::{redacted_diff, redacted_text};
use std::time::{Duration, Instant};

/// The time to search for a minimal diff before accepting a larger one.
const DIFF_TIMEOUT: Duration = Duration::from_millis(300);

/// Hides the payload's secrets. With `as_diff`, returns its difference from `before` or from the last deployment, if it
/// has either. Returns `None` without a payload.
#[operation]
pub async fn payload_text(
    system: &System,
    caller: &Caller,
    id: RequestId,
    as_diff: bool,
) -> Result<Option<PayloadText>, Error> {
    let (payload, base) = {
        let mut overview = overview(system, caller, id).await?;
        (overview.detail.payload.take(), overview.base_payload.take())
    };
    let Some(payload) = payload else { return Ok(None) };
    let write = move || {
        let compared = base.and_then(|base| payload.clone().after(base));
        let diff = as_diff.then(|| redacted_diff(compared.as_ref().unwrap_or(&payload), Instant::now() + DIFF_TIMEOUT));
        match diff.flatten() {
            Some(diff) => PayloadText { text: diff, is_diff: true },
            None => PayloadText { text: redacted_text(&payload), is_diff: false },
        }
    };
    reserve_for_payload(system, caller, id).await?.run(write).await.map(Some)
}
