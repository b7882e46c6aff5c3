//! Seeds the demo organization, Northwind Cloud, with members and several weeks of requests.
//!
//! All data is written through the regular service operations with a simulated clock, so the audit log looks real.
//! Working hours are in Istanbul time, as in the off-hours policy.

mod calendar;
mod payloads;
mod people;
mod pipeline;
mod policies;
mod resources;
mod scenario;
mod scenarios;
mod waiting_job;

pub use people::DOMAIN;
pub use waiting_job::WaitingJob;

use std::sync::Arc;

use app::session::DemoLogins;
use chrono::TimeDelta;
use governance::Timestamp;
use governance::wire::notifications::{AlertsReadBody, ReadBody};
use service::accounts::password::Hashing;
use service::clock::ManualClock;
use service::page::PageRequest;
use service::{Error, System, notifications};

use calendar::DemoCalendar;
use scenario::SeedContext;

/// The credentials of a newly seeded demo organization.
#[derive(Debug)]
pub struct DemoCredentials {
    /// The accounts that the login page offers.
    pub logins: DemoLogins,
    /// An API token for trying the REST API and the CLI.
    pub token: String,
    pub job: WaitingJob,
}

impl DemoCredentials {
    pub fn banner(&self) -> String {
        let widest = self.logins.0.iter().map(|login| login.email.len()).max().unwrap_or_default();
        let lines = self.logins.0.iter().map(|login| {
            format!(
                "  {email:widest$}  {password}  {role}",
                email = login.email,
                password = login.password,
                role = login.role
            )
        });
        let lines: Vec<String> = lines.collect();
        format!(
            "The demo organization Northwind Cloud is created again at each start. Log in as\n\n{}\n\nAPI token  {}",
            lines.join("\n"),
            self.token
        )
    }
}

/// Seeds the demo organization. Fails if the database isn't empty.
pub async fn seed(system: &System) -> Result<DemoCredentials, Error> {
    let calendar = DemoCalendar::new(system.now());
    let clock = ManualClock::at(calendar.workday(26, 9, 30));
    // The demo passwords are public, so strong hashing would only waste time.
    let past = System::new(system.store.clone(), Arc::new(clock.clone()), system.base_url())
        .with_hashing(Hashing::for_tests());
    let mut world = SeedContext::new(past, clock);
    let logins = people::create_organization(&mut world).await?;
    resources::create(&mut world).await?;
    policies::create_and_bind(&mut world).await?;
    let token = people::issue_token(&mut world).await?;
    pipeline::trust(&world).await?;
    scenario::run_scenarios(&mut world, scenarios::all(&calendar)).await?;
    mark_all_read(&world, system.now() - TimeDelta::days(1)).await?;
    let job = WaitingJob::for_newest_pending_release(&world).await?;
    Ok(DemoCredentials { logins, token, job })
}

/// Marks every member's notifications and alerts up to `until` as read.
async fn mark_all_read(world: &SeedContext, until: Timestamp) -> Result<(), Error> {
    let body = ReadBody { all: true, until: Some(until), ..ReadBody::default() };
    for person in world.people.values() {
        notifications::mark_read(&world.system, person, &body).await?;
        let alerts = notifications::list_alerts(&world.system, person, true, &PageRequest::first()).await?.items;
        if let Some(alert) = alerts.iter().find(|alert| alert.event.at <= until) {
            let body = AlertsReadBody { until: Some(alert.event.sequence), ..AlertsReadBody::default() };
            notifications::mark_alerts_read(&world.system, person, &body).await?;
        }
    }
    Ok(())
}
