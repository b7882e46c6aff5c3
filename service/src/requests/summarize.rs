//! Reads a new payload for its changes and dangers. That can take a second, so it's done once, before any transaction.

use crate::blocking::blocking;
use crate::{Error, OrInternal};
use governance::change_summary::ChangeSummary;
use governance::difference::read_changes;
use governance::wire::requests::PayloadBody;
use tokio::sync::Semaphore;

/// Up to this size, reading a payload inline is about as fast as waking another thread.
const MAX_INLINE_BYTES: usize = 2 * 1024;
/// Reading the largest payload can take 120 MB of memory, so payloads above this size take turns.
const MAX_UNLIMITED_BYTES: usize = 256 * 1024;

static LARGE_PAYLOAD_PERMITS: Semaphore = Semaphore::const_new(2);

/// Returns `None` if the payload is missing or invalid. The caller's validation reports the latter.
/// `authorize` is awaited before a large payload takes a turn.
pub(crate) async fn summarize(
    body: Option<&PayloadBody>,
    authorize: impl Future<Output = Result<(), Error>>,
) -> Result<Option<ChangeSummary>, Error> {
    let Some(Ok(payload)) = body.cloned().map(PayloadBody::check) else { return Ok(None) };
    let size = payload.sizes().0 + payload.sizes().1;
    let read = move || Some(read_changes(&payload).summary());
    if size <= MAX_INLINE_BYTES {
        return Ok(read());
    }
    let mut permit = None;
    if size > MAX_UNLIMITED_BYTES {
        authorize.await?;
        permit = Some(LARGE_PAYLOAD_PERMITS.acquire().await.or_internal()?);
    }
    // The thread holds the permit, because it goes on if the caller hangs up.
    blocking(move || {
        let _permit = permit;
        read()
    })
    .await
}
