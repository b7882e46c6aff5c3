//! Changes that take a target out of a policy must be meant. Where changes of policies are protected, [`super::gates`] refuses
//! them altogether.

use crate::store::{Tx, facts};
use crate::{Caller, Error};
use governance::impact::{Impact, PolicyImpact};
use governance::{Digest, Directory};

/// How many targets of a policy the question names.
const MAX_NAMED_TARGETS: usize = 3;

/// Refuses a change in which a field that was only left out takes a target out of a policy. `kept` is the same change with the
/// field's current value.
pub(super) async fn check_left_out(
    tx: &Tx,
    caller: &Caller,
    field: &str,
    kept: &Directory,
    changed: &Directory,
) -> Result<(), Error> {
    let policies = facts::policy_set(tx, caller.organization).await?;
    let Some((policy, target)) = policies.uncovered(kept, changed).into_iter().next() else { return Ok(()) };
    let (policy, target) = (&policy.template.name, kept.name(&target));
    Err(Error::Conflict(t!(directory.left_out_field_uncovers, field, target, policy)))
}

/// Whether to ask before a change takes targets out of policies.
#[derive(Clone, Copy)]
pub(super) enum Consent {
    /// A program said what it wants.
    Implied,
    /// A person must have seen the question. Holds the digest of the one that they confirmed.
    Required(Option<Digest>),
}

pub(super) async fn check_consent(
    tx: &Tx,
    caller: &Caller,
    before: &Directory,
    changed: &Directory,
    consent: Consent,
) -> Result<(), Error> {
    let Consent::Required(confirmed) = consent else { return Ok(()) };
    let set = facts::policy_set(tx, caller.organization).await?;
    let uncovered = set.uncovered(before, changed);
    let policies = set.by_name().into_iter().filter_map(|policy| {
        let targets: Vec<_> = uncovered.iter().filter(|(other, _)| other.id == policy.id).collect();
        let mut reasons: Vec<_> =
            targets.iter().take(MAX_NAMED_TARGETS).map(|(_, target)| before.name(target)).collect();
        if targets.len() > reasons.len() {
            reasons.push(t!(directory.more_targets, count = targets.len() - reasons.len()));
        }
        (!reasons.is_empty()).then(|| PolicyImpact { id: policy.id, name: policy.template.name.clone(), reasons })
    });
    let impact = Impact { policies: policies.collect(), ..Impact::default() };
    if impact.is_empty() || confirmed == Some(impact.digest()) { Ok(()) } else { Err(Error::Unconfirmed(impact)) }
}
