//! A set of changes as a request's payload. Each saved schedule has its limit there, so that approvers sign that, too.
//!
//! A schedule's limit is the list of environment names that it applies to. The `ChangeSet` itself doesn't hold it. So
//! plan and apply a requested change with the facts from `ChangeSet::facts_for_payload`.

use crate::facts::Facts;
use crate::payload::Payload;
use crate::policy::{Change, ChangeSet};
use serde::Deserialize;
use serde_json::Value;

impl ChangeSet {
    /// Returns the payload, with the current versions as its `before`. `facts` have the limits of the saved schedules.
    pub fn to_payload(&self, facts: &Facts) -> serde_json::Result<Payload> {
        let before = self.with_current_versions(facts).map(|current| current.to_json(facts)).transpose()?;
        Ok(Payload::Json { json: self.to_json(facts)?.into(), before: before.map(Into::into) })
    }

    fn to_json(&self, facts: &Facts) -> serde_json::Result<Value> {
        let mut json = serde_json::to_value(self)?;
        for (index, change) in self.changes.iter().enumerate() {
            if let Change::SaveSchedule { next } = change {
                json["changes"][index]["next"]["environments"] = next.environments(&facts.directory).into();
            }
        }
        Ok(json)
    }

    /// Returns the facts with which to plan or apply a set that was read from `payload`.
    pub fn facts_for_payload(&self, payload: &Payload, facts: &Facts) -> Facts {
        let mut facts = facts.clone();
        let Payload::Json { json, .. } = payload else { return facts };
        if !self.changes.iter().any(|change| matches!(change, Change::SaveSchedule { .. })) {
            return facts;
        }
        let json: Value = json.read().unwrap_or_default();
        for (index, change) in self.changes.iter().enumerate() {
            if let Change::SaveSchedule { next } = change
                && let Ok(limit) = Vec::deserialize(&json["changes"][index]["next"]["environments"])
            {
                facts.directory = facts.directory.with_schedule_limit(next, limit);
            }
        }
        facts
    }
}
