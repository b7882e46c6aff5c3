//! Reads a new payload for its changes and dangers. That can take a second, so it's done once, before any transaction.

use crate::memory::Reservation;
use crate::{Error, System};
use governance::payloads::change_summary::{ChangeSummary, ReleaseImages, ReleaseOutline};
use governance::payloads::danger::Dangers;
use governance::payloads::payload::ExactJson;
use governance::wire::requests::PayloadBody;
use reader::Reading;
use std::sync::Arc;

/// Up to this size, reading a payload inline is about as fast as waking another thread.
const MAX_INLINE_BYTES: usize = 2 * 1024;
/// Above this size, the caller is authorized first, so that only those who can use a payload take memory for it.
const MAX_UNAUTHORIZED_BYTES: usize = 256 * 1024;

/// What reading a payload has found.
#[derive(Clone, Debug)]
pub(crate) struct PayloadReading {
    pub summary: ChangeSummary,
    /// The dangers that the summary's doubt can't concern.
    pub ruled_out: Dangers,
    pub outline: ReleaseOutline,
    pub images: ReleaseImages,
    /// All that was found, for the comparison and the page.
    pub whole: Arc<Reading>,
}

/// Returns the reading, and the memory for further work on the payload. The reading is `None` if the payload is missing
/// or invalid. The caller's validation reports the latter.
pub(crate) async fn summarize(
    system: &System,
    body: Option<&PayloadBody>,
    authorize: impl Future<Output = Result<(), Error>>,
) -> Result<(Option<PayloadReading>, Reservation), Error> {
    let Some(body) = body else { return Ok((None, Reservation::default())) };
    let size = size(body);
    if size > MAX_UNAUTHORIZED_BYTES {
        authorize.await?;
    }
    let memory = system.memory().reserve_payload(size).await?;
    let body = body.clone();
    let read = move || {
        let whole = Arc::new(Reading::new(&body.check().ok()?));
        let changes = &whole.changes;
        Some(PayloadReading {
            summary: changes.summary(),
            ruled_out: changes.ruled_out(),
            outline: changes.outline().clone(),
            images: changes.images().clone(),
            whole,
        })
    };
    Ok((if size <= MAX_INLINE_BYTES { read() } else { memory.run(read).await? }, memory))
}

/// Returns the bytes of the payload and its `before`.
pub(in crate::requests) fn size(body: &PayloadBody) -> usize {
    let json = body.json.iter().chain(&body.before).map(ExactJson::as_str);
    json.chain(body.text.as_deref()).map(str::len).sum()
}
