//! Reads HTTP request bodies with a size limit.

use axum::body::{Body, Bytes};
use futures::StreamExt;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unread {
    TooLarge,
    /// The stream failed before the body was complete.
    Broken,
}

/// Reads a whole body of at most `max_bytes`. An oversized body is still drained, because browsers and most other
/// clients don't read the response until they've sent everything.
pub async fn whole(body: Body, most: usize) -> Result<Bytes, Unread> {
    let (mut kept, mut size) = (Vec::<u8>::new(), 0);
    let mut chunks = body.into_data_stream();
    while let Some(chunk) = chunks.next().await {
        let chunk = chunk.map_err(|_| Unread::Broken)?;
        size += chunk.len();
        if size <= most {
            kept.extend_from_slice(&chunk);
        } else {
            kept = Vec::new();
        }
    }
    if size <= most { Ok(kept.into()) } else { Err(Unread::TooLarge) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::stream;
    use std::io;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    #[tokio::test]
    async fn a_body_that_is_too_large_is_read_to_its_end() {
        let read = Arc::new(AtomicUsize::new(0));
        let counted = read.clone();
        let chunks = stream::iter(["ab", "cd", "ef"]).inspect(move |_| {
            counted.fetch_add(1, Ordering::Relaxed);
        });
        let body = Body::from_stream(chunks.map(Ok::<_, io::Error>));
        assert_eq!(whole(body, 3).await, Err(Unread::TooLarge));
        assert_eq!(read.load(Ordering::Relaxed), 3);
        assert_eq!(whole(Body::from("abc"), 3).await, Ok("abc".into()));
        let broken = Body::from_stream(stream::iter([Ok("ab"), Err(io::Error::other("reset"))]));
        assert_eq!(whole(broken, 3).await, Err(Unread::Broken));
    }
}
