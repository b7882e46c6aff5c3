//! A new organization's progress towards its first approval.

use crate::store::{facts, first_approval};
use crate::{Caller, Error, System};
use governance::policy::Mode;
use governance::wire::directory::TokenScope;
use governance::{Facts, Permission};

/// The setup steps that lead to the first approval, and whether each is done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SetupProgress {
    /// An environment or a cluster exists that a policy can protect.
    pub has_target: bool,
    /// At least one binding enforces a policy.
    pub is_protected: bool,
    /// Someone besides the first member can approve.
    pub has_approvers: bool,
}

/// Members with any of these permissions can complete a setup step.
const SETUP_PERMISSIONS: [Permission; 3] =
    [Permission::ResourcesManage, Permission::PoliciesManage, Permission::MembersManage];

/// Returns the setup progress. Returns `None` if the caller can't complete any step, or once a person has approved a
/// request.
#[tracing::instrument(skip_all)]
pub async fn setup_progress(system: &System, caller: &Caller) -> Result<Option<SetupProgress>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    let permissions = tx.permissions(caller).await?;
    let organization = caller.organization;
    if !SETUP_PERMISSIONS.iter().any(|needed| permissions.contains(needed))
        || first_approval::exists(&tx, organization).await?
    {
        return Ok(None);
    }
    let Facts { directory, policies, roster, .. } = facts::load(&tx, organization).await?;
    Ok(Some(SetupProgress {
        has_target: directory.environments().next().is_some() || directory.clusters().next().is_some(),
        is_protected: policies.bindings.iter().any(|binding| binding.mode == Mode::Enforce),
        has_approvers: roster.reviewers().len() > 1,
    }))
}
