//! Changes of resources. They're requests only if they lift a policy that is guarded, and direct calls otherwise.

use super::ChangeError;
use crate::authoring::analysis::Change as Effect;
use crate::facts::Facts;
use crate::organization::access_body::AccessBody;
use crate::organization::grants::{Resource, ResourceAccess};
use crate::organization::labels;
use crate::organization::people::Roster;
use crate::organization::resources::{Cluster, Environment, Place, Resources, Target};
use crate::payloads::payload::Digest;
use crate::policy::describe::FieldChange;
use crate::policy::guard::lifted_schedules;
use crate::policy::{Policy, ResourceChange};
use crate::support::list::abridge;
use serde::Serialize;
use std::collections::BTreeSet;

impl ResourceChange {
    pub fn save_environment(before: &Environment, environment: Environment) -> Self {
        Self::SaveEnvironment { base: digest(before), environment }
    }

    pub fn save_cluster(before: &Cluster, cluster: Cluster) -> Self {
        Self::SaveCluster { base: digest(before), cluster }
    }

    pub fn set_access(resource: Resource, access: ResourceAccess, roster: &Roster) -> Self {
        Self::SetAccess { resource, base: digest(&roster.access(resource)), access }
    }

    pub fn place(&self) -> Place {
        match self {
            Self::SaveEnvironment { environment, .. } => Place::Environment(environment.id),
            Self::DeleteEnvironment { environment } => Place::Environment(*environment),
            Self::SaveCluster { cluster, .. } => Place::Cluster(cluster.id),
            Self::SetTimeZone { .. } => Place::Organization,
            Self::SetAccess { resource, .. } => (*resource).into(),
        }
    }

    /// Returns the resources after the change. A freeze and a gate stay as they are.
    pub fn resources_after(&self, before: &Resources) -> Resources {
        match self {
            Self::SaveEnvironment { environment, .. } => {
                let freeze = before.environment(environment.id).and_then(|current| current.freeze.clone());
                before.clone().with_environment(Environment { freeze, ..environment.clone() })
            }
            Self::DeleteEnvironment { environment } => before.clone().without_environment(*environment),
            Self::SaveCluster { cluster, .. } => {
                before.clone().with_cluster(Cluster { gate: before.gate(cluster.id).cloned(), ..cluster.clone() })
            }
            Self::SetTimeZone { .. } | Self::SetAccess { .. } => before.clone(),
        }
    }

    /// Returns the change with the current values in place of the new ones.
    pub(super) fn undone(&self, Facts { resources, roster, settings, .. }: &Facts) -> Self {
        let current = match self {
            Self::SaveEnvironment { environment, .. } => {
                resources.environment(environment.id).map(|current| Self::save_environment(current, current.clone()))
            }
            Self::DeleteEnvironment { .. } => None,
            Self::SaveCluster { cluster, .. } => {
                resources.cluster(cluster.id).map(|current| Self::save_cluster(current, current.clone()))
            }
            Self::SetTimeZone { .. } => Some(Self::SetTimeZone { base: settings.timezone, zone: settings.timezone }),
            Self::SetAccess { resource, .. } => Some(Self::set_access(*resource, roster.access(*resource), roster)),
        };
        current.unwrap_or_else(|| self.clone())
    }

    fn base(&self) -> Option<Digest> {
        match self {
            Self::SaveEnvironment { base, .. } | Self::SaveCluster { base, .. } | Self::SetAccess { base, .. } => {
                Some(*base)
            }
            Self::SetTimeZone { base, .. } => Some(digest(base)),
            Self::DeleteEnvironment { .. } => None,
        }
    }

    pub(super) fn has_effect(&self, facts: &Facts) -> bool {
        matches!(self, Self::DeleteEnvironment { .. }) || digest(self) != digest(&self.undone(facts))
    }

    /// Checks that nothing has happened since the change was made that it would overwrite or clash with.
    pub(super) fn check(&self, facts: &Facts) -> Result<(), ChangeError> {
        let place = self.place();
        let before = &facts.resources;
        let after = self.resources_after(before);
        let host = after.cluster_of(&place.target(&after)).map(Place::Cluster);
        if let Some(gone) = [place].into_iter().chain(host).find(|one| !one.exists(before)) {
            return Err(ChangeError::Gone(gone.scope().into_str()));
        }
        if self.base() != self.undone(facts).base() {
            return Err(ChangeError::Conflict(t!(policy_changes.changed_meanwhile, resource = place.describe(before))));
        }
        // Stored access keeps the grants of deleted teams, so only those that the change adds count.
        if let Self::SetAccess { resource, access, .. } = self
            && let added = &access.own_teams() - &facts.roster.access(*resource).own_teams()
            && added.into_iter().any(|team| facts.roster.team(team).is_none())
        {
            return Err(ChangeError::Conflict(t!(policy_changes.team_deleted_meanwhile).to_owned()));
        }

        let project = place.target(before).project;
        for name in after.names(place).filter(|name| !before.is_named(place, name)) {
            let mut others = Place::all(place.scope(), before).into_iter();
            if others.any(|other| other.target(before).project == project && before.is_named(other, name)) {
                return Err(ChangeError::Conflict(t!(policy_changes.name_taken_meanwhile, name)));
            }
        }
        Ok(())
    }

    /// Returns each enforced policy that the change lifts or loosens, with a target at which it does.
    pub(crate) fn lifted_policies<'a>(&self, facts: &'a Facts) -> Vec<(&'a Policy, Target)> {
        let Facts { resources, policies, roster, .. } = facts;
        match self {
            Self::SaveEnvironment { .. } | Self::DeleteEnvironment { .. } | Self::SaveCluster { .. } => {
                policies.lost_policies(resources, &self.resources_after(resources))
            }
            Self::SetTimeZone { base, zone } if base == zone => Vec::new(),
            Self::SetTimeZone { .. } => {
                let shifts = |policy: &&Policy| {
                    policy.template.conditions.limits_time() && policy.template.conditions.timezone.is_none()
                };
                let at_bindings = |policy: &'a Policy| {
                    policies.enforced_bindings_of(policy.id).map(move |one| (policy, one.place.target(resources)))
                };
                policies.policies.iter().filter(shifts).flat_map(at_bindings).collect()
            }
            Self::SetAccess { resource, access, .. } => {
                loosened_policies(*resource, &roster.access(*resource), access, facts)
            }
        }
    }

    /// Returns the targets that lose a policy or a schedule.
    pub(super) fn losing_targets(&self, facts: &Facts) -> BTreeSet<Target> {
        let schedules = lifted_schedules(&facts.resources, &self.resources_after(&facts.resources));
        let policies = self.lifted_policies(facts).into_iter().map(|(_, target)| target);
        policies.chain(schedules.into_iter().map(|(_, target)| target)).collect()
    }

    /// Returns `None` unless the change lifts something. An exchange of teams is both weaker and stronger.
    pub(crate) fn effect(&self, facts: &Facts) -> Option<Effect> {
        self.losing_targets(facts).first()?;
        let is_exchange = match self {
            Self::SetTimeZone { .. } => true,
            Self::SetAccess { resource, access, .. } => {
                !loosened_policies(*resource, access, &facts.roster.access(*resource), facts).is_empty()
            }
            _ => false,
        };
        Some(if is_exchange { Effect::Both } else { Effect::Weaker })
    }

    /// Says which policies the change lifts, and where.
    pub(crate) fn describe_loss(&self, facts: &Facts) -> Option<String> {
        let lifted = self.lifted_policies(facts);
        lifted.first()?;
        let policies =
            abridge(BTreeSet::from_iter(lifted.iter().map(|(one, _)| one.template.name.clone())).into_iter());
        let places = BTreeSet::from_iter(lifted.iter().map(|(_, target)| target.narrowest_place()));
        let targets = abridge(places.into_iter().map(|place| place.name(&facts.resources)));
        Some(match self {
            Self::SetTimeZone { .. } => t!(policy_changes.shifts_hours, policies),
            Self::SetAccess { .. } => t!(policy_changes.adds_approvers, policies, targets),
            _ => t!(policy_changes.takes_out, policies, targets),
        })
    }

    pub(crate) fn differences(&self, facts: &Facts) -> Vec<FieldChange> {
        let or_none = |text: String| if text.is_empty() { t!(policy.none).to_owned() } else { text };
        let pairs = self.undone(facts).fields(facts).into_iter().zip(self.fields(facts));
        let changed = pairs.filter(|(was, is)| was != is);
        changed
            .map(|((field, was), (_, is))| FieldChange { field: field.to_owned(), was: or_none(was), is: or_none(is) })
            .collect()
    }

    fn fields(&self, Facts { resources, roster, .. }: &Facts) -> Vec<(&'static str, String)> {
        match self {
            Self::SaveEnvironment {
                environment: Environment { name, cluster, aliases, labels, counts_as, .. },
                ..
            } => vec![
                (t!(policy.field_name), name.clone()),
                (t!(policy_changes.field_counts_as), counts_as.clone().unwrap_or_default()),
                (
                    t!(policy_changes.field_cluster),
                    cluster.map(|id| Place::Cluster(id).name(resources)).unwrap_or_default(),
                ),
                (t!(policy.field_labels), labels::texts(labels).join(", ")),
                (t!(policy_changes.field_aliases), aliases.join(", ")),
            ],
            Self::DeleteEnvironment { .. } => Vec::new(),
            Self::SaveCluster { cluster: Cluster { slug, name, environment, aliases, labels, .. }, .. } => vec![
                (t!(policy.field_name), name.clone()),
                (t!(policy_changes.field_slug), slug.clone()),
                (t!(policy_changes.field_counts_as), environment.clone().unwrap_or_default()),
                (t!(policy.field_labels), labels::texts(labels).join(", ")),
                (t!(policy_changes.field_aliases), aliases.join(", ")),
            ],
            Self::SetTimeZone { zone, .. } => vec![(t!(policy.field_zone), zone.name().to_owned())],
            Self::SetAccess { access, .. } => {
                vec![(t!(policy_changes.field_access), AccessBody::from_access(access, roster, resources).describe())]
            }
        }
    }
}

/// Returns the policies for which `after` lets someone approve whom `before` doesn't: those that name no approvers.
/// Deleted environments count, because someone can add them again.
fn loosened_policies<'a>(
    resource: Resource,
    before: &ResourceAccess,
    after: &ResourceAccess,
    Facts { resources, policies, .. }: &'a Facts,
) -> Vec<(&'a Policy, Target)> {
    let targets = match resource {
        Resource::Project(id) => {
            let all = resources.environments_ever_in(id).chain([Place::Project(id).target(resources)]);
            Vec::from_iter(all.filter(|target| after.admits_more_than(before, target.environment)))
        }
        Resource::Cluster(id) if after.admits_more_than(before, None) => Vec::from_iter(resources.gate_targets(id)),
        Resource::Cluster(_) => Vec::new(),
    };

    let held = Vec::from_iter(targets.into_iter().map(|target| (target, policies.enforced_at(&target, resources))));
    let depends_on_access = |policy: &&Policy| policy.template.depends_on_access(resource, resources);
    let pairs = policies.policies.iter().filter(depends_on_access).flat_map(|policy| {
        let enforced = held.iter().filter(move |(_, held)| held.iter().any(|one| one.id == policy.id));
        enforced.map(move |(target, _)| (policy, *target))
    });
    pairs.collect()
}

fn digest(value: &impl Serialize) -> Digest {
    Digest::compute(serde_json::to_string(value).unwrap_or_default())
}
