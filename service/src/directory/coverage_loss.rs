//! Ensures that a change removes a target from a policy only on purpose. If policy changes are protected,
//! [`super::policy_guards`] rejects such changes outright.

use crate::store::{Tx, facts};
use crate::{Caller, Error};
use governance::impact::{Impact, PolicyImpact};
use governance::{Digest, Directory};

/// The maximum number of targets per policy that the confirmation prompt lists.
const MAX_NAMED_TARGETS: usize = 3;

/// Rejects a change that removes a target from a policy only because the request body omits `field`. `changed` is the
/// directory after the change, and `with_current_value` is the same but with the field's current value kept.
pub(super) async fn check_omitted_field(
    tx: &Tx,
    caller: &Caller,
    field: &str,
    with_current_value: &Directory,
    changed: &Directory,
) -> Result<(), Error> {
    let policies = facts::policy_set(tx, caller.organization).await?;
    let Some((policy, target)) = policies.uncovered(with_current_value, changed).into_iter().next() else {
        return Ok(());
    };
    let (policy, target) = (&policy.template.name, with_current_value.name(&target));
    Err(Error::Conflict(t!(directory.left_out_field_uncovers, field, target, policy)))
}

/// Whether a change that removes targets from policies needs confirmation.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Consent {
    /// No confirmation is needed, because the caller is an API client.
    Implied,
    /// A person must confirm. Holds the digest of the impact that they confirmed, if any.
    #[non_exhaustive]
    Required(Option<Digest>),
}

impl Consent {
    pub const fn required(confirmed: Option<Digest>) -> Self {
        Self::Required(confirmed)
    }
}

/// Fails with [`Error::Unconfirmed`] if the change removes targets from policies without the required confirmation.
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
