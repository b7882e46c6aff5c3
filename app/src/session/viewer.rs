//! The logged-in member who is viewing a page.

use std::collections::BTreeSet;

use governance::Permission;
use governance::action::Actions;
use governance::audit::Fault;
use governance::wire::accounts::Membership;
use governance::wire::notifications::{AlertView, NotificationView};
use service::audit;
use service::break_glass::{self, Running};
use service::notifications::{self, Bell};
use service::{Caller, Error, System, access, directory, live, requests};

use crate::moment::Moment;

/// The data that the page frame needs about the logged-in member.
#[derive(Clone, Debug)]
pub struct Viewer {
    pub caller: Caller,
    pub email: String,
    /// The viewer's permissions in the current organization.
    pub permissions: BTreeSet<Permission>,
    /// The organizations that the viewer can switch to.
    pub memberships: Vec<Membership>,
    /// The numbers of requests that are waiting for the viewer and for others.
    pub counts: requests::Counts,
    /// The sequence number of the organization's newest event. It's read first, so the page's data is at least this
    /// recent.
    pub sequence: i64,
    pub unread: u64,
    pub latest: Vec<NotificationView>,
    pub alerts: u64,
    /// The newest unread alerts.
    pub alerting: Vec<AlertView>,
    /// The active break-glass sessions to show to the viewer.
    pub running: Running,
    /// The audit log's integrity fault, if there is one and the viewer gets security alerts.
    pub alarm: Option<Fault>,
    /// The built-in and custom actions of the current organization.
    pub actions: Actions,
    /// The current time, in the organization's time zone.
    pub moment: Moment,
}

impl Viewer {
    pub(super) async fn load(system: &System, caller: Caller, memberships: Vec<Membership>) -> Result<Self, Error> {
        let sequence = live::sequence(system, &caller).await?;
        let email = directory::members::show(system, &caller, caller.member).await?.email;
        let permissions = access::permissions(system, &caller).await?;
        let counts = requests::counts(system, &caller).await?;
        let Bell { unread, alerts, alerting, latest } = notifications::bell(system, &caller).await?;
        let running = break_glass::running(system, &caller).await?;
        let alarm =
            if permissions.contains(&Permission::SecurityAlerts) { audit::alarm(system, &caller).await? } else { None };
        let actions = service::actions::known(system, &caller).await?;
        let moment = Moment::of(system, &caller).await?;
        Ok(Self {
            caller,
            email,
            permissions,
            memberships,
            counts,
            sequence,
            unread,
            latest,
            alerts,
            alerting,
            running,
            alarm,
            actions,
            moment,
        })
    }

    /// Returns whether the viewer has a permission. Use it only to decide what to show. Service operations check
    /// permissions again.
    pub fn may(&self, permission: Permission) -> bool {
        self.permissions.contains(&permission)
    }
}
