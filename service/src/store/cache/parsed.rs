//! Caches the manifests and Helm releases of running requests. Each object of a command is compared with the whole
//! manifest, so parsing it for each would take quadratic time. The texts never change, so no entry is ever stale.

use super::lock;
use crate::Error;
use crate::blocking::blocking;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

const MAX_ENTRIES: usize = 64;
/// The limit on the texts that the entries were parsed from.
const MAX_SOURCE_BYTES: usize = 8 << 20;

/// A key, the size of the text, and the value. `None` stands for a text that is missing or isn't a `T`.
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
    /// Returns the cached value, or else loads the text and parses it on a blocking thread. Evicts the oldest entries.
    pub(crate) async fn get(
        &self,
        key: String,
        load: impl Future<Output = Result<Option<String>, Error>>,
        parse: impl FnOnce(&str) -> Option<T> + Send + 'static,
    ) -> Result<Option<Arc<T>>, Error> {
        if let Some((.., value)) = lock(&self.0).iter().find(|(known, ..)| *known == key) {
            return Ok(value.clone());
        }
        let text = load.await?;
        let size = text.as_ref().map_or(0, String::len);
        let value = blocking(move || parse(&text?).map(Arc::new)).await?;
        let mut entries = lock(&self.0);
        entries.push_front((key, if value.is_some() { size } else { 0 }, value.clone()));
        let total = |entries: &VecDeque<Entry<T>>| entries.iter().map(|(_, size, _)| size).sum::<usize>();
        while entries.len() > MAX_ENTRIES || (entries.len() > 1 && total(&entries) > MAX_SOURCE_BYTES) {
            entries.pop_back();
        }
        Ok(value)
    }
}
