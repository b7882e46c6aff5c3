//! Shares the work on a large payload between HTTP requests.

use std::sync::Arc;

use governance::Payload;
use governance::ids::RequestId;
use reader::Reading;
use service::payload_cache::PayloadCache;

use super::{RenderedPayload, ViewerOptions};

/// One rendered part takes about this much memory at most.
const RENDERED_BYTES: usize = 1 << 20;

/// Renders the payloads of one request's page.
pub struct RenderCache {
    /// `None` if the payloads are small, so that nothing is kept.
    pub cache: Option<PayloadCache>,
    pub request: RequestId,
}

impl RenderCache {
    /// Renders the request's payload. With a `base`, that request's payload must be its `before`.
    pub fn payload(&self, payload: &Payload, base: Option<RequestId>, options: ViewerOptions) -> RenderedPayload {
        let Some(cache) = &self.cache else { return RenderedPayload::new(payload, options) };
        let read = || Arc::new(if base.is_some() { Reading::since_base(payload) } else { Reading::new(payload) });
        self.get_or_render(base, options, |options| {
            RenderedPayload::from_reading(payload, &cache.reading(self.request, base, read), options)
        })
    }

    /// `other` is a further request whose payload `render` uses.
    pub(super) fn get_or_render(
        &self,
        other: Option<RequestId>,
        options: ViewerOptions,
        render: impl FnOnce(ViewerOptions) -> RenderedPayload,
    ) -> RenderedPayload {
        let Some(cache) = &self.cache else { return render(options) };
        let sources = Vec::from_iter([self.request].into_iter().chain(other));
        cache.get_or_make(&sources, options.clone(), || (render(options), RENDERED_BYTES))
    }
}
