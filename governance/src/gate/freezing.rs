//! Lets the person on call stop releases (docs/reference/rules.md, section 9).

use crate::Timestamp;
use crate::facts::Facts;
use crate::organization::action::Action;
use crate::organization::actor::Actor;
use crate::organization::people::Permission;
use crate::organization::resources::Target;
use crate::refusal::Violation;

impl Action {
    /// Returns the permission that a break-glass session for this action supplies. Stopping releases is safe in an
    /// emergency. Unfreezing and deleting aren't.
    pub const fn permission_supplied_by_session(self) -> Option<Permission> {
        match self {
            Self::EnvironmentFreeze => Some(Permission::ResourcesManage),
            _ => None,
        }
    }
}

/// Returns the permission that the actor's session supplies for an action at these targets.
pub fn supplied_permission(
    by: &Actor,
    action: Action,
    targets: &[Target],
    facts: &Facts,
    now: Timestamp,
) -> Option<Permission> {
    let permission = action.permission_supplied_by_session()?;
    facts.sessions.covering(by, action, targets, &facts.resources, &facts.roster, now)?;
    Some(permission)
}

/// Returns what a session records as skipped, if the actor lacks the permission that it supplies.
pub(super) fn skipped_permission(by: &Actor, action: Action, facts: &Facts) -> Option<Violation> {
    let permission = action.permission_supplied_by_session()?;
    let is_missing = !facts.roster.has_permission(by.member_id()?, permission);
    is_missing.then(|| Violation::no_access(t!(timing.skipped_permission, permission = permission.key())))
}
