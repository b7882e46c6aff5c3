//! Shares the rendering of a large payload between identical HTTP requests.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use super::{RenderedPayload, ViewerOptions};

/// The number of recent results to cache, so that a page load that waited for memory can reuse one.
const MAX_CACHED_RENDERS: usize = 8;

static RENDER_CACHE: Mutex<Vec<(ViewerOptions, Arc<OnceLock<RenderedPayload>>)>> = Mutex::new(Vec::new());

/// Renders a payload, and caches the result if it's `large`, so that concurrent identical page loads render it once.
/// The options are a valid cache key, because they name the request and its base, and payloads never change.
pub fn render_cached(
    large: bool,
    options: ViewerOptions,
    render: impl FnOnce(ViewerOptions) -> RenderedPayload,
) -> RenderedPayload {
    if !large {
        return render(options);
    }
    let result = {
        let mut recent = RENDER_CACHE.lock().unwrap_or_else(PoisonError::into_inner);
        let cached = recent.iter().position(|(cached, _)| *cached == options).map(|at| recent.remove(at).1);
        let result = cached.unwrap_or_default();
        if recent.len() >= MAX_CACHED_RENDERS {
            recent.remove(0);
        }
        recent.push((options.clone(), Arc::clone(&result)));
        result
    };
    result.get_or_init(|| render(options)).clone()
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::Payload;
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::thread;
    use std::time::Duration;

    fn options_for(page: &str) -> ViewerOptions {
        ViewerOptions::from_query(page, "", |_| None)
    }

    #[test]
    fn concurrent_identical_requests_render_once() {
        let made = AtomicUsize::new(0);
        let make = |reading| {
            made.fetch_add(1, Ordering::Relaxed);
            thread::sleep(Duration::from_millis(20));
            let payload = Payload::Text { media_type: "text/plain".into(), text: "a".into(), before: None };
            RenderedPayload::new(&payload, reading)
        };
        thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| assert_eq!(render_cached(true, options_for("/shared/1"), make).lines.2, 1));
            }
        });
        assert_eq!(made.load(Ordering::Relaxed), 1);
        render_cached(true, options_for("/shared/2"), make);
        render_cached(false, options_for("/shared/1"), make);
        assert_eq!(made.load(Ordering::Relaxed), 3, "another request, and a small payload");
    }
}
