//! Converts policies, versions and bindings to the views that the API and the pages show.

use crate::Error;
use crate::store::policies::{PolicyRecord, PolicyVersionRecord};
use governance::evaluation::FeasibilityOutlook;
use governance::gate::BindingPools;
use governance::policy::describe::{changes, describe_fields};
use governance::policy::{Policy, PolicyBody};
use governance::wire::Ref;
use governance::wire::policies::{BindingView, PolicyView, VersionView};
use governance::{Binding, Facts, Place};

pub(super) fn policy_view(stored: &PolicyRecord, facts: &Facts) -> Result<PolicyView, Error> {
    let policy = Policy { id: stored.id, version: stored.current.version, template: stored.current.template.clone() };
    let template = &policy.template;
    let name = &template.name;
    let pools = BindingPools::new(&policy, facts);
    let FeasibilityOutlook { infeasible, in_vain } = pools.outlook(&policy);
    Ok(PolicyView {
        id: stored.id,
        version: policy.version,
        archived: stored.archived_at.is_some(),
        created_at: stored.created_at,
        saved_at: stored.current.saved_at,
        saved_by: Ref::new(stored.current.saved_by.0, facts.roster.member_name(stored.current.saved_by)),
        body: PolicyBody::from_template(template, &facts.roster),
        quorum_description: template.quorum.sentence(&facts.roster),
        conditions_description: template.conditions.sentence(facts.settings.timezone),
        approvers_description: describe_approvers(&policy, &pools, facts),
        reminders_description: template.reminders.as_ref().map(|reminders| reminders.sentence(&facts.roster)),
        requirement_descriptions: template.requirement_clauses(),
        bindings: facts.policies.bindings_of(stored.id).map(|binding| binding_view(binding, name, facts)).collect(),
        infeasible,
        in_vain,
    })
}

/// Builds the view of a version, with its changes from the `previous` one.
pub(super) fn version_view(
    version: &PolicyVersionRecord,
    previous: Option<&PolicyVersionRecord>,
    facts: &Facts,
) -> VersionView {
    let (template, roster) = (&version.template, &facts.roster);
    VersionView {
        version: version.version,
        saved_at: version.saved_at,
        saved_by: Ref::new(version.saved_by.0, roster.member_name(version.saved_by)),
        body: PolicyBody::from_template(template, roster),
        fields: describe_fields(template, roster, facts.resources.actions()),
        changes: previous
            .map(|previous| changes(&previous.template, template, roster, facts.resources.actions()))
            .unwrap_or_default(),
    }
}

pub(crate) fn binding_view(binding: &Binding, policy: &str, facts: &Facts) -> BindingView {
    let name = binding.place.name(&facts.resources);
    let resource = match binding.place {
        Place::Organization => None,
        Place::Project(id) => Some(id.0),
        Place::Cluster(id) => Some(id.0),
        Place::Environment(id) => Some(id.0),
    };
    BindingView {
        id: binding.id,
        policy: Ref::new(binding.policy.0, policy),
        level: binding.place.scope(),
        resource: resource.map(|id| Ref::new(id, name.clone())),
        name,
        mode: binding.mode,
    }
}

/// Says who can approve under a policy, and how many they are.
fn describe_approvers(policy: &Policy, pools: &BindingPools, facts: &Facts) -> String {
    let names = pools.describe_approvers(&policy.template, &facts.roster);
    t!(policies.approvers, names, count = pools.count_eligible(policy))
}
