//! Ensures that a change removes a target from a policy only on purpose.

use crate::store::Tx;
use crate::store::organization::facts;
use crate::{Caller, Error};
use governance::authoring::impact::{Impact, PolicyImpact};
use governance::policy::guard::lifted_schedules;
use governance::{Digest, Resources, Target};
use uuid::Uuid;

/// The maximum number of targets per policy that the confirmation prompt lists.
const MAX_NAMED_TARGETS: usize = 3;

/// Rejects a change that removes a target from a policy only because the request body omits `field`. `changed` is the
/// resources after the change, and `with_current_value` is the same but with the field's current value kept.
pub(super) async fn check_omitted_field(
    tx: &Tx,
    caller: &Caller,
    field: &str,
    with_current_value: &Resources,
    changed: &Resources,
) -> Result<(), Error> {
    let policies = facts::policy_set(tx, caller.organization).await?;
    let Some((policy, target)) = policies.lost_policies(with_current_value, changed).into_iter().next() else {
        return Ok(());
    };
    let (policy, target) = (&policy.template.name, with_current_value.name(&target));
    Err(Error::Conflict(t!(directory.left_out_field_uncovers, field, target, policy)))
}

/// Fails with [`Error::Unconfirmed`] if a change on a page removes targets from policies or schedules, unless
/// `confirmed` is that impact's digest.
pub(super) async fn check_consent(
    tx: &Tx,
    caller: &Caller,
    before: &Resources,
    changed: &Resources,
    confirmed: Option<Digest>,
) -> Result<(), Error> {
    if !caller.on_page {
        return Ok(());
    }
    let set = facts::policy_set(tx, caller.organization).await?;
    let uncovered = set.lost_policies(before, changed);
    let policies = set.by_name().into_iter().map(|policy| {
        let targets = uncovered.iter().filter(|(other, _)| other.id == policy.id).map(|(_, target)| target);
        PolicyImpact { id: policy.id, name: policy.template.name.clone(), reasons: name_targets(targets, before) }
    });
    let lifted = lifted_schedules(before, changed);
    // An impact has no list of schedules, so they're among the policies, without an ID.
    let schedules = before.schedules().iter().map(|bound| {
        let name = &bound.schedule.name;
        let targets = lifted.iter().filter(|(other, _)| other.name == *name).map(|(_, target)| target);
        let reasons = name_targets(targets, before);
        PolicyImpact { id: Uuid::nil().into(), name: t!(directory.lost_schedule, name), reasons }
    });
    let policies = policies.chain(schedules).filter(|lost| !lost.reasons.is_empty()).collect();
    let impact = Impact { policies, ..Impact::default() };
    if impact.is_empty() || confirmed == Some(impact.digest()) { Ok(()) } else { Err(Error::Unconfirmed(impact)) }
}

fn name_targets<'a>(mut targets: impl Iterator<Item = &'a Target>, resources: &Resources) -> Vec<String> {
    let mut names: Vec<_> = targets.by_ref().take(MAX_NAMED_TARGETS).map(|target| resources.name(target)).collect();
    let count = targets.count();
    if count > 0 {
        names.push(t!(directory.more_targets, count));
    }
    names
}
