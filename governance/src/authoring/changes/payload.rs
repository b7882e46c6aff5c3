//! A set of changes as a request's payload.

use crate::facts::Facts;
use crate::payloads::payload::Payload;
use crate::policy::ChangeSet;

impl ChangeSet {
    /// Returns the payload, with the current versions as its `before`.
    pub fn to_payload(&self, facts: &Facts) -> serde_json::Result<Payload> {
        let before = self.with_current_versions(facts).map(serde_json::to_value).transpose()?;
        Ok(Payload::Json { json: serde_json::to_value(self)?.into(), before: before.map(Into::into) })
    }
}
