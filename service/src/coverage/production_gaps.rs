//! Counts the gaps that the home page warns of.

use super::{begin_read, cache};
use crate::{Caller, Error, System};
use governance::request::RELEASE_ACTIONS;
use governance::{Action, Facts};

/// Returns the number of production environments in which a deployment, a promotion or a rollback needs no one
/// else's approval.
#[operation]
pub async fn production_gaps(system: &System, caller: &Caller) -> Result<usize, Error> {
    let (_, facts) = begin_read(system, caller).await?;
    let items = cache::items(system, caller, &facts, RELEASE_ACTIONS).await?;
    Ok(items.iter().filter(|(_, item)| item.production && item.has_gap()).count())
}

/// Whether changing the policies of production needs someone else's approval. Without production, any target will do.
pub(crate) async fn protects_policies(system: &System, caller: &Caller, facts: &Facts) -> Result<bool, Error> {
    let items = cache::items(system, caller, facts, &[Action::EnvironmentPolicyUpdate]).await?;
    Ok(items.iter().any(|(_, item)| !item.has_gap())
        && !items.iter().any(|(_, item)| item.production && item.has_gap()))
}
