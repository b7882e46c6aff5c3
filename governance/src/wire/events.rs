//! Events of the audit log as the doors show them.

use super::Ref;
use super::requests::{RequestRef, ResourceRef};
use crate::Timestamp;
use crate::event::{EventKind, Happening};
use crate::ids::BreakGlassSessionId;
use crate::policy::Scope;
use crate::resources::Target;
use serde::{Deserialize, Serialize};
use serde_json::json;
use uuid::Uuid;

/// An event in the audit log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct EventView {
    pub id: Uuid,
    /// Counts from 1 in each organization, without a gap.
    pub sequence: i64,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// Absent if Countersign itself acted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actor: Option<Ref>,
    /// The name of the API token that was used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    /// Absent if the event can't be read: a later version wrote it, or someone changed it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<EventKind>,
    /// "#42 release.deploy to api / production", "team SRE".
    pub subject: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<RequestRef>,
    /// The break-glass session that it belongs to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<SessionRef>,
    /// The affected resource. It can be deleted by now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<ResourceRef>,
    /// What the actor did, such as "approved".
    pub sentence: String,
    /// The text that someone wrote with it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    pub prominent: bool,
    /// Details. The fields depend on the kind.
    pub detail: serde_json::Value,
    /// The hash chain's hash after this event: 64 hexadecimal digits (docs/audit-format.md).
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub hash: String,
}

impl EventView {
    /// What stands in the place of a sentence where what happened cannot be read. Such an event stands out.
    pub const UNREADABLE: &str = t!(events.unreadable);

    /// Who did it, by name: a member, the executor that reported a result, or Countersign itself.
    pub fn who(&self) -> String {
        match &self.actor {
            Some(actor) => actor.name.clone(),
            None => self.happening().map_or_else(|| "Countersign".to_owned(), |happening| happening.doer()),
        }
    }

    /// Who did what, on one line: "Ana started break-glass for release.deploy".
    pub fn headline(&self) -> String {
        format!("{} {}", self.who(), self.sentence)
    }

    /// What happened, if it can be read.
    pub fn happening(&self) -> Option<Happening> {
        serde_json::from_value(json!({ "kind": self.kind?, "detail": self.detail })).ok()
    }
}

/// A break-glass session by its id, and whose it is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SessionRef {
    pub id: BreakGlassSessionId,
    pub holder: Ref,
}

impl ResourceRef {
    /// The narrowest resource of a target; `None` for the organization.
    pub fn narrowest(target: &Target) -> Option<Self> {
        let project = target.project.map(|id| Self { kind: Scope::Project, id: id.0 });
        let environment = target.environment.map(|id| Self { kind: Scope::Environment, id: id.0 });
        let cluster = target.cluster.map(|id| Self { kind: Scope::Cluster, id: id.0 });
        environment.or(project).or(cluster)
    }
}
