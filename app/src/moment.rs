//! The time at which a page is rendered, and the time zone in which it displays timestamps.
//!
//! A page's `Moment` has the reader's time zone. For times that must read the same for everyone, use
//! `Moment::in_organization`.

use chrono::{DateTime, NaiveDate};
use governance::Timestamp;
use governance::timing::zone::Tz;
use leptos::prelude::*;
use service::{Caller, Error, System};

use crate::AppError;
use crate::kit::{Time, format_relative};
use crate::session::{caller, system, visit};

/// The current time, and the time zone in which a page shows times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    pub now: Timestamp,
    pub zone: Tz,
}

/// The zone of schedules, policies, exports and Insights, which are the same for everyone.
/// [`crate::page::load_in_frame`] puts it into the context.
#[derive(Clone, Copy, Debug)]
pub struct OrganizationZone(pub Tz);

impl Moment {
    /// Loads the moment for the caller of the current HTTP request, in their own time zone.
    pub async fn load() -> Result<Self, AppError> {
        Ok(Self::load_in_organization().await?.for_reader(visit()?.zones().reader()))
    }

    /// Like [`Self::load`], in the organization's time zone.
    pub async fn load_in_organization() -> Result<Self, AppError> {
        Ok(Self::for_caller(&system()?, &caller().await?).await?)
    }

    /// Returns the moment in the organization's time zone.
    pub async fn for_caller(system: &System, caller: &Caller) -> Result<Self, Error> {
        let organization = service::directory::organization::show(system, caller).await?;
        let zone = organization.timezone.parse().unwrap_or(Tz::UTC);
        Ok(Self { now: system.now(), zone })
    }

    /// Without a reader's zone, keeps its own.
    #[must_use]
    pub fn for_reader(self, zone: Option<Tz>) -> Self {
        Self { zone: zone.unwrap_or(self.zone), ..self }
    }

    /// Returns the moment in the organization's time zone, while a page is rendered.
    #[must_use]
    pub fn in_organization(self) -> Self {
        self.for_reader(use_context().map(|OrganizationZone(zone)| zone))
    }

    pub fn local(&self, at: Timestamp) -> DateTime<Tz> {
        at.with_timezone(&self.zone)
    }

    pub fn today(&self) -> NaiveDate {
        self.local(self.now).date_naive()
    }

    /// Renders a time relative to now, with the full date on hover.
    pub fn relative_time(&self, at: Timestamp) -> AnyView {
        view! { <Time at=self.local(at) now=self.now /> }.into_any()
    }

    /// Like [`Self::relative_time`], for a past event. It never reads as future, even if the server's clock was set
    /// back.
    pub fn ago(&self, at: Timestamp) -> AnyView {
        view! { <Time at=self.local(at) now=self.now.max(at) /> }.into_any()
    }

    /// Renders the full date and time.
    pub fn full_date(&self, at: Timestamp) -> AnyView {
        view! { <Time at=self.local(at) now=self.now full=true /> }.into_any()
    }

    /// Renders the full date, followed by the relative time in parentheses.
    pub fn full_and_relative(&self, at: Timestamp) -> AnyView {
        let distance = format!(" ({})", format_relative(at, self.now));
        view! { {self.full_date(at)} <span class="text-muted">{distance}</span> }.into_any()
    }

    /// Renders the time of day with seconds.
    pub fn time_with_seconds(&self, at: Timestamp) -> AnyView {
        view! { <Time at=self.local(at) now=self.now clock=true seconds=true /> }.into_any()
    }

    /// Renders the time of day in hours and minutes.
    pub fn time_of_day(&self, at: Timestamp) -> AnyView {
        view! { <Time at=self.local(at) now=self.now clock=true /> }.into_any()
    }
}
