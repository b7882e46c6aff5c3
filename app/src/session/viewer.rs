//! The logged-in member who is viewing a page.

use std::collections::BTreeSet;

use governance::Permission;
use governance::audit::Fault;
use governance::ids::EnvironmentId;
use governance::organization::action::Actions;
use governance::timing::zone::Tz;
use governance::wire::accounts::Membership;
use governance::wire::notifications::{AlertView, NotificationView};
use service::audit;
use service::break_glass::{self, VisibleActiveSessions};
use service::notifications::{self, NotificationBell};
use service::{Caller, Error, System, access, directory, live, requests, restores};

use crate::moment::{Moment, OrganizationZone};

/// The logged-in member's data for the navigation and banners around every page.
#[derive(Clone, Debug)]
pub struct Viewer {
    pub caller: Caller,
    pub email: String,
    /// The viewer's permissions in the current organization.
    pub permissions: BTreeSet<Permission>,
    /// The organizations that the viewer can switch to.
    pub memberships: Vec<Membership>,
    /// The numbers of requests that are waiting for the viewer and for others.
    pub counts: requests::InboxCounts,
    /// The sequence number of the organization's newest event. It's read first, so the page's data is at least this
    /// recent.
    pub sequence: i64,
    pub unread_notifications: u64,
    pub latest_notifications: Vec<NotificationView>,
    pub unread_alerts: u64,
    /// The newest unread alerts.
    pub latest_alerts: Vec<AlertView>,
    /// The active break-glass sessions to show to the viewer.
    pub active_break_glass: VisibleActiveSessions,
    /// The audit log's integrity fault, if there is one and the viewer gets security alerts.
    pub audit_fault: Option<Fault>,
    /// Whether the viewer is an admin, and none has checked the organization since its restore from a backup.
    pub must_check_restore: bool,
    /// The built-in and custom actions of the current organization.
    pub actions: Actions,
    /// The current time, in the viewer's time zone.
    pub moment: Moment,
    pub organization_zone: OrganizationZone,
}

impl Viewer {
    pub(super) async fn load(
        system: &System,
        caller: Caller,
        memberships: Vec<Membership>,
        zone: Option<Tz>,
    ) -> Result<Self, Error> {
        let sequence = live::sequence(system, &caller).await?;
        let email = directory::members::show(system, &caller, caller.member).await?.email;
        let permissions = access::permissions(system, &caller).await?;
        let counts = requests::counts(system, &caller).await?;
        let NotificationBell { unread, alerts, alerting, latest } = notifications::bell(system, &caller).await?;
        let running = break_glass::active_sessions(system, &caller).await?;
        let alarm =
            if permissions.contains(&Permission::SecurityAlerts) { audit::alarm(system, &caller).await? } else { None };
        let must_check_restore = permissions.contains(&Permission::MembersManage)
            && restores::unchecked_since(system, &caller).await?.is_some();
        let actions = service::actions::list(system, &caller).await?;
        let moment = Moment::for_caller(system, &caller).await?;
        Ok(Self {
            caller,
            email,
            permissions,
            memberships,
            counts,
            sequence,
            unread_notifications: unread,
            latest_notifications: latest,
            unread_alerts: alerts,
            latest_alerts: alerting,
            active_break_glass: running,
            audit_fault: alarm,
            must_check_restore,
            actions,
            organization_zone: OrganizationZone(moment.zone),
            moment: moment.for_reader(zone),
        })
    }

    /// Returns whether the viewer has a permission. Use it only to decide what to show. Service operations check
    /// permissions again.
    pub fn can(&self, permission: Permission) -> bool {
        self.permissions.contains(&permission)
    }

    /// Returns whether the viewer can unfreeze the environment if it's frozen, or else freeze it.
    pub async fn can_change_freeze(&self, system: &System, id: EnvironmentId) -> Result<bool, Error> {
        if self.can(Permission::ResourcesManage) {
            return Ok(true);
        }
        Ok(self.active_break_glass.mine.is_some() && break_glass::can_freeze(system, &self.caller, id).await?)
    }
}
