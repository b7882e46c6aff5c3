//! Restricted access narrows who approves for a policy that names no one, so two policies can differ only there.

use crate::facts::Facts;
use crate::gate::BindingPools;
use crate::organization::grants::Insiders;
use crate::organization::resources::{Place, Target};
use crate::policy::Template;

/// Whether `lenient` can count an approval that `strict` refuses only because of restricted access.
///
/// For example, billing is restricted to Payments. A policy that names no one then counts only Payments there, but one
/// that names every member, or requires SRE, also counts others.
pub(super) fn admits_outsiders(lenient: &Template, strict: &Template, facts: &Facts) -> bool {
    if strict.approvers.is_some() || !facts.roster.has_restrictions() {
        return false;
    }

    let (quorum, other) = (&lenient.quorum, &strict.quorum);
    lenient.approvers.is_some()
        || !quorum.required_user_ids.is_subset(&other.required_user_ids)
        || !quorum.required_team_ids.is_subset(&other.required_team_ids)
        || !quorum.required_org_roles.is_subset(&other.required_org_roles)
}

/// Returns each group to which restricted access narrows a policy's approvers at a target, or in its whole project.
pub(super) fn insiders_at(template: &Template, target: Target, facts: &Facts) -> Vec<Insiders> {
    let project = target.project.map(|id| Place::Project(id).target(&facts.resources));
    let pools =
        BindingPools::at_targets(template, project.into_iter().chain([target]), &facts.roster, &facts.resources);
    pools.pools().filter_map(|pool| pool.roster().insiders().cloned()).collect()
}

/// Returns the facts as a place sees them that is restricted to these people.
pub(super) fn narrow(facts: &Facts, insiders: Insiders) -> Facts {
    Facts { roster: facts.roster.narrowed_to(insiders), ..facts.clone() }
}
