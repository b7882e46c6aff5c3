//! The organization and its settings.

use super::{Saved, begin_read, resource_changes};
use crate::store::audit::events;
use crate::store::organization::{facts, organizations};
use crate::{Caller, Error, System, input};
use chrono::TimeDelta;
use governance::break_glass::Limits;
use governance::event::EventDetail;
use governance::policy::ResourceChange;
use governance::wire::directory::{OrganizationBody, OrganizationView};
use governance::{FieldErrors, Permission, Settings, Superseding};

#[operation]
pub async fn show(system: &System, caller: &Caller) -> Result<OrganizationView, Error> {
    let tx = begin_read(system, caller).await?;
    organizations::load_view(&tx, caller.organization).await
}

/// Updates the name and settings. The slug never changes, because links can contain it.
///
/// A new time zone can need approval, if it shifts the hours of a policy. The other settings take effect at once.
#[operation]
pub async fn update(
    system: &System,
    caller: &Caller,
    body: OrganizationBody,
    reason: &str,
) -> Result<Saved<OrganizationView>, Error> {
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", &body.name);
    let mut settings = Settings {
        timezone: input::zone(&mut errors, "timezone", &body.timezone),
        request_ttl: validate_ttl_hours(&mut errors, "requestTtlHours", body.request_ttl_hours),
        approval_ttl: validate_ttl_hours(&mut errors, "approvalTtlHours", body.approval_ttl_hours),
        // The real value is set below, from the body or the current settings.
        superseding: Superseding::default(),
        // Unused: `organizations::update` doesn't write the break-glass limits.
        break_glass: Limits::default(),
    };

    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    errors.or(())?;
    let before = organizations::load_view(&tx, caller.organization).await?;
    settings.superseding = body.superseding.unwrap_or(before.superseding);
    organizations::update(&tx, caller.organization, &name, &settings).await?;
    let second_factor = body.require_second_factor.unwrap_or(before.require_second_factor);
    organizations::set_second_factor_required(&tx, caller.organization, second_factor).await?;
    let after = organizations::load_view(&tx, caller.organization).await?;
    let changes = describe_changes(&before, &after);
    if !changes.is_empty() {
        let detail = EventDetail::OrganizationChanged { change: changes.join("; ") };
        events::record(&tx, system, caller, t!(subjects.organization, name), detail).await?;
    }

    let base = facts::settings(&tx, caller.organization).await?.timezone;
    let change = ResourceChange::SetTimeZone { base, zone: settings.timezone };
    let outcome = resource_changes::submit(&tx, system, caller, [change], &reason.into()).await?;
    tx.commit().await?;
    Ok(Saved { view: OrganizationView { timezone: settings.timezone.name().to_owned(), ..after }, outcome })
}

/// Validates a TTL in hours, which must be between 1 hour and 365 days.
fn validate_ttl_hours(errors: &mut FieldErrors, field: &str, hours: i64) -> TimeDelta {
    if !(1..=365 * 24).contains(&hours) {
        errors.add(field, t!(directory.hours_range));
        return TimeDelta::hours(1);
    }
    TimeDelta::hours(hours)
}

fn describe_changes(before: &OrganizationView, after: &OrganizationView) -> Vec<String> {
    let mut changes = Vec::new();
    if before.name != after.name {
        changes.push(t!(directory.renamed_organization, before = before.name, after = after.name));
    }
    if before.request_ttl_hours != after.request_ttl_hours {
        let (before, after) = (before.request_ttl_hours, after.request_ttl_hours);
        changes.push(t!(directory.changed_request_time, before, after));
    }
    if before.approval_ttl_hours != after.approval_ttl_hours {
        let (before, after) = (before.approval_ttl_hours, after.approval_ttl_hours);
        changes.push(t!(directory.changed_approval_time, before, after));
    }
    if before.superseding != after.superseding {
        let (before, after) = (before.superseding.into_str(), after.superseding.into_str());
        changes.push(t!(directory.changed_superseding, before, after));
    }
    if before.require_second_factor != after.require_second_factor {
        let change = if after.require_second_factor {
            t!(directory.required_second_factor)
        } else {
            t!(directory.dropped_second_factor)
        };
        changes.push(change.to_owned());
    }
    changes
}
