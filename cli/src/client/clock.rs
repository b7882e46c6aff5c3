//! Tracks the server's time. The local clock can be wrong, which would make "time left" wrong too.

use chrono::{DateTime, TimeDelta, Utc};
use governance::Timestamp;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;
use ureq::http::HeaderMap;

/// The `Date` header of the last response, and when that response arrived. Clones share the value.
#[derive(Clone, Default)]
pub struct ServerClock(Arc<Mutex<Option<(Timestamp, Instant)>>>);

impl ServerClock {
    /// Updates the clock from the headers of a response that just arrived.
    pub fn update(&self, headers: &HeaderMap) {
        let date = headers.get("date").and_then(|date| date.to_str().ok());
        if let Some(date) = date.and_then(|date| DateTime::parse_from_rfc2822(date).ok()) {
            *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some((date.with_timezone(&Utc), Instant::now()));
        }
    }

    /// Returns the server's current time, or `None` until a response has included a `Date` header.
    pub fn now(&self) -> Option<Timestamp> {
        let set = *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        set.map(|(date, at)| date + TimeDelta::from_std(at.elapsed()).unwrap_or_default())
    }
}
