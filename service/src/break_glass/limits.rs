//! Reads and updates an organization's break-glass limits.

use crate::store::audit::events;
use crate::store::break_glass;
use crate::store::organization::{facts, organizations};
use crate::{Caller, Error, System};
use governance::Permission;
use governance::event::EventDetail;
use governance::wire::break_glass::LimitsBody;
use governance::wire::directory::TokenScope;

/// Returns the limits. Every member can see them.
#[operation]
pub async fn limits(system: &System, caller: &Caller) -> Result<LimitsBody, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    Ok(LimitsBody::from_limits(&facts::settings(&tx, caller.organization).await?.break_glass))
}

/// Updates the limits. Active sessions keep their end time, and ended sessions keep their review deadline. Needs
/// `organization.manage`.
#[operation]
pub async fn set_limits(system: &System, caller: &Caller, body: &LimitsBody) -> Result<LimitsBody, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let mut limits = body.check()?;
    let facts = facts::load_for_change(&tx, caller.organization).await?;
    limits.require_step_up = body.require_step_up.unwrap_or(facts.settings.break_glass.require_step_up);
    let after = LimitsBody::from_limits(&limits);
    let now = system.now();
    let at = facts.sessions.effective_now(now);
    for over in facts.sessions.ended(now) {
        break_glass::end_if_due(&tx, caller.organization, over, &facts, at).await?;
    }
    let before = LimitsBody::from_limits(&facts.settings.break_glass);
    organizations::set_break_glass_limits(&tx, caller.organization, &limits).await?;
    let changes = describe_changes(&before, &after);
    if !changes.is_empty() {
        let name = organizations::load_view(&tx, caller.organization).await?.name;
        let detail = EventDetail::OrganizationChanged { change: changes.join("; ") };
        events::record(&tx, system, caller, t!(subjects.organization, name), detail).await?;
    }
    tx.commit().await?;
    Ok(after)
}

/// Describes the changed limits, for the audit log.
fn describe_changes(before: &LimitsBody, after: &LimitsBody) -> Vec<String> {
    let mut changes = Vec::new();
    if before.shortest_minutes != after.shortest_minutes {
        changes.push(t!(
            break_glass.changed_shortest,
            before = before.shortest_minutes,
            after = after.shortest_minutes
        ));
    }
    if before.longest_minutes != after.longest_minutes {
        changes.push(t!(break_glass.changed_longest, before = before.longest_minutes, after = after.longest_minutes));
    }
    if before.pause_minutes != after.pause_minutes {
        changes.push(t!(break_glass.changed_pause, before = before.pause_minutes, after = after.pause_minutes));
    }
    if before.sessions_a_month != after.sessions_a_month {
        changes.push(t!(
            break_glass.changed_per_month,
            before = before.sessions_a_month,
            after = after.sessions_a_month
        ));
    }
    if before.review_days != after.review_days {
        changes.push(t!(break_glass.changed_review_time, before = before.review_days, after = after.review_days));
    }
    if before.review_blocks != after.review_blocks {
        let change =
            if after.review_blocks { t!(break_glass.reviews_block) } else { t!(break_glass.reviews_no_longer_block) };
        changes.push(change.to_owned());
    }
    if before.require_step_up != after.require_step_up {
        let is_required = after.require_step_up == Some(true);
        let change = if is_required { t!(break_glass.required_step_up) } else { t!(break_glass.dropped_step_up) };
        changes.push(change.to_owned());
    }
    changes
}
