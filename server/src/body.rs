//! Reads HTTP request bodies with a size limit.

use axum::body::{Body, Bytes};
use futures::StreamExt;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BodyReadError {
    TooLarge,
    /// The stream failed before the body was complete.
    Interrupted,
}

/// Reads a whole body of at most `max_bytes`. An oversized body is still drained, because browsers and most other
/// clients don't read the response until they've sent everything.
pub async fn read_with_limit(body: Body, max_bytes: usize) -> Result<Bytes, BodyReadError> {
    let (mut buffer, mut size) = (Vec::<u8>::new(), 0);
    let mut chunks = body.into_data_stream();
    while let Some(chunk) = chunks.next().await {
        let chunk = chunk.map_err(|_| BodyReadError::Interrupted)?;
        size += chunk.len();
        if size <= max_bytes {
            buffer.extend_from_slice(&chunk);
        } else {
            buffer = Vec::new();
        }
    }
    if size <= max_bytes { Ok(buffer.into()) } else { Err(BodyReadError::TooLarge) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::stream;
    use std::io;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    #[tokio::test]
    async fn oversized_body_is_drained() {
        let chunks_read = Arc::new(AtomicUsize::new(0));
        let counter = chunks_read.clone();
        let chunks = stream::iter(["ab", "cd", "ef"]).inspect(move |_| {
            counter.fetch_add(1, Ordering::Relaxed);
        });
        let body = Body::from_stream(chunks.map(Ok::<_, io::Error>));
        assert_eq!(read_with_limit(body, 3).await, Err(BodyReadError::TooLarge));
        assert_eq!(chunks_read.load(Ordering::Relaxed), 3);
        assert_eq!(read_with_limit(Body::from("abc"), 3).await, Ok("abc".into()));
        let broken = Body::from_stream(stream::iter([Ok("ab"), Err(io::Error::other("reset"))]));
        assert_eq!(read_with_limit(broken, 3).await, Err(BodyReadError::Interrupted));
    }
}
