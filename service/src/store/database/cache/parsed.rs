//! Caches the manifests and Helm releases of running requests. Each object of a command is compared with the whole
//! manifest, so parsing it for each would take quadratic time. The texts never change, so no entry is ever stale.

use super::lock;
use crate::Error;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

const MAX_ENTRIES: usize = 64;
/// The limit on the memory of all entries. The newest entry stays even if it's larger.
const MAX_BYTES: usize = 32 << 20;

/// A key, the memory of the value, and the value. `None` stands for a text that is missing or isn't a `T`.
type Entry<T> = (String, usize, Option<Arc<T>>);

#[derive(Debug)]
pub(crate) struct ParsedCache<T>(Arc<Mutex<VecDeque<Entry<T>>>>);

impl<T> Clone for ParsedCache<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T> Default for ParsedCache<T> {
    fn default() -> Self {
        Self(Arc::default())
    }
}

impl<T: Send + Sync + 'static> ParsedCache<T> {
    /// Returns the cached value, or else awaits `parse`, which gives the value and its memory. Evicts the oldest entries.
    pub(crate) async fn get(
        &self,
        key: String,
        parse: impl Future<Output = Result<Option<(T, usize)>, Error>>,
    ) -> Result<Option<Arc<T>>, Error> {
        if let Some((.., value)) = lock(&self.0).iter().find(|(known, ..)| *known == key) {
            return Ok(value.clone());
        }
        let (value, bytes) = parse.await?.map(|(value, bytes)| (Arc::new(value), bytes)).unzip();
        let mut entries = lock(&self.0);
        entries.push_front((key, bytes.unwrap_or_default(), value.clone()));
        let total = |entries: &VecDeque<Entry<T>>| entries.iter().map(|(_, size, _)| size).sum::<usize>();
        while entries.len() > MAX_ENTRIES || (entries.len() > 1 && total(&entries) > MAX_BYTES) {
            entries.pop_back();
        }
        Ok(value)
    }
}
