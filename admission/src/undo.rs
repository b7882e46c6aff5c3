//! Recognizes the change that takes another back exactly. So a failed Helm release can go back, even if the gate never
//! saw the release that it replaced.

use crate::change::Change;
use crate::generated::mask_values;
use crate::json::{difference, digest, remove};
use crate::review::Operation;
use governance::Digest;
use serde_json::{Value, json};

impl Change {
    /// Returns the [`Self::effect_key`] of the change that takes this one back.
    pub fn undo_key(&self) -> Digest {
        self.key_between(&self.new, &self.old)
    }

    /// Identifies what the change does to its object. `None` unless it writes or deletes the object itself.
    pub fn effect_key(&self) -> Option<Digest> {
        let is_write = self.operation != Operation::Connect && self.object.subresource.is_empty();
        (is_write && self.tool.is_none()).then(|| self.key_between(&self.old, &self.new))
    }

    fn key_between(&self, old: &Value, new: &Value) -> Digest {
        let effect = match (old, new) {
            // A creation also passes the gate if the object exists, and then fails.
            (_, Value::Null) => json!(if self.old.is_null() { &self.new_uid } else { &self.object.uid }),
            (Value::Null, _) => {
                let created = Self { old: Value::Null, new: new.clone(), ..self.clone() };
                without_controller_fields(mask_values(&created, ""))
            }
            _ => json!(difference(&without_controller_fields(old.clone()), &without_controller_fields(new.clone()))),
        };
        digest(json!(["effect", self.object.key(), new.is_null(), effect]))
    }
}

fn without_controller_fields(mut object: Value) -> Value {
    remove(&mut object, &["status"]);
    remove(&mut object, &["metadata", "annotations", "deployment.kubernetes.io/revision"]);
    object
}
