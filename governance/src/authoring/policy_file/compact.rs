//! The compact form of policies in files: the REST form without the fields that have their default value.

use crate::policy::PolicyBody;
use serde::de::{MapAccess, Visitor};
use serde::ser::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Fields that are written even with their default value. An empty `approvers` differs from none.
const ALWAYS_WRITTEN: [&str; 5] = ["name", "scope", "approvers", "quorum", "minApprovals"];

pub(super) fn policies<S: Serializer>(policies: &[PolicyBody], serializer: S) -> Result<S::Ok, S::Error> {
    let compact = || -> serde_json::Result<Vec<OrderedJson>> {
        let blank = serde_json::from_str(r#"{ "name": "", "scope": "", "approvers": {} }"#)?;
        let defaults = OrderedJson::from_policy(&blank)?;
        policies.iter().map(|policy| Ok(OrderedJson::from_policy(policy)?.without_defaults(&defaults))).collect()
    };
    compact().map_err(S::Error::custom)?.serialize(serializer)
}

/// JSON that keeps the order of fields, which [`serde_json::Value`] sorts.
#[derive(PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum OrderedJson {
    Object(#[serde(serialize_with = "serialize_fields", deserialize_with = "deserialize_fields")] Fields),
    Other(serde_json::Value),
}

type Fields = Vec<(String, OrderedJson)>;

impl OrderedJson {
    fn from_policy(policy: &PolicyBody) -> serde_json::Result<Self> {
        serde_json::from_str(&serde_json::to_string(policy)?)
    }

    fn without_defaults(self, defaults: &Self) -> Self {
        match (self, defaults) {
            (Self::Object(fields), Self::Object(defaults)) => {
                let compact = |(name, value): (String, Self)| match defaults.iter().find(|(key, _)| *key == name) {
                    Some((_, default)) if value == *default && !ALWAYS_WRITTEN.contains(&name.as_str()) => None,
                    Some((_, default)) => Some((name, value.without_defaults(default))),
                    None => Some((name, value)),
                };
                Self::Object(fields.into_iter().filter_map(compact).collect())
            }
            (other, _) => other,
        }
    }
}

fn serialize_fields<S: Serializer>(fields: &Fields, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(fields.iter().map(|(name, value)| (name, value)))
}

fn deserialize_fields<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Fields, D::Error> {
    struct FieldsVisitor;

    impl<'de> Visitor<'de> for FieldsVisitor {
        type Value = Fields;

        fn expecting(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            formatter.write_str("an object")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Fields, A::Error> {
            std::iter::from_fn(|| map.next_entry().transpose()).collect()
        }
    }

    deserializer.deserialize_map(FieldsVisitor)
}
