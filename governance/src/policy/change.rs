//! Changes to policies, bindings, schedules, custom actions, the gates of clusters, and resources.
//!
//! Changing the policies of an environment is itself a protected action (`environment.policy_update`, docs/reference/rules.md,
//! section 12). Changes are therefore values, which travel as a request's payload and are applied when the request
//! runs.
//!
//! A [`ChangeSet`] is applied atomically ([`ChangeSet::apply`]). It affects every environment within the bindings of
//! its policies ([`ChangeSet::affected_targets`]), so no one can avoid approval by editing a policy at another scope.
//! It names the versions that it's based on, so exactly the approved change takes effect. Actions have no bindings, so
//! changing one affects no environment.

use super::{Mode, Place, Template};
use crate::ids::{BindingId, ClusterId, EnvironmentId, ScheduleId, TemplateId};
use crate::organization::action::{Action, CustomAction};
use crate::organization::grants::{Resource, ResourceAccess};
use crate::organization::resources::{BoundSchedule, Cluster, ClusterGateSettings, Environment};
use crate::payloads::payload::Digest;
use crate::timing::zone::Tz;
use serde::{Deserialize, Serialize};

/// One change to a policy, a binding, a schedule, an action, a gate or a resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "change", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Change {
    /// Creates version 1 of a policy, without bindings.
    Create {
        policy: TemplateId,
        template: Template,
    },
    /// Saves a new version. `base` is the version that was edited, so a concurrent save isn't overwritten.
    Save {
        policy: TemplateId,
        base: u32,
        template: Template,
    },
    /// Archives the policy, which removes its bindings and prevents new ones.
    Archive {
        policy: TemplateId,
    },
    /// Binds a policy, which must be at `version`.
    Bind {
        binding: BindingId,
        policy: TemplateId,
        version: u32,
        place: Place,
        mode: Mode,
    },
    /// Switches a binding between enforce and observe.
    SetMode {
        binding: BindingId,
        mode: Mode,
    },
    /// Removes a binding.
    Unbind {
        binding: BindingId,
    },
    /// Creates a custom action.
    CreateAction {
        action: CustomAction,
    },
    /// Redefines a custom action. `base` is the digest of the edited definition, so a concurrent change isn't
    /// overwritten.
    ChangeAction {
        action: CustomAction,
        base: Digest,
    },
    /// Archives the action, so new requests can't use it.
    ArchiveAction {
        action: Action,
    },
    /// Restores an archived action, so new requests can use it again.
    RestoreAction {
        action: Action,
    },
    /// Replaces the settings of a cluster's gate. `base` is the digest of the edited settings.
    SetGate {
        cluster: ClusterId,
        base: Digest,
        settings: ClusterGateSettings,
    },
    /// Creates a schedule as version 1, or saves the version that follows the current one.
    SaveSchedule {
        next: BoundSchedule,
    },
    /// Archives a schedule, which ends its bindings.
    ArchiveSchedule {
        schedule: ScheduleId,
    },
    Resource(ResourceChange),
}

/// A change of a resource, which can take a target out of a policy or let more people approve. `base` identifies the
/// state that was edited, so a concurrent change isn't overwritten.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub enum ResourceChange {
    SaveEnvironment { base: Digest, environment: Environment },
    DeleteEnvironment { environment: EnvironmentId },
    SaveCluster { base: Digest, cluster: Cluster },
    SetTimeZone { base: Tz, zone: Tz },
    SetAccess { resource: Resource, base: Digest, access: ResourceAccess },
}

/// Changes that are applied together, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChangeSet {
    pub changes: Vec<Change>,
}

impl From<Change> for ChangeSet {
    fn from(change: Change) -> Self {
        Self { changes: vec![change] }
    }
}
