//! The time at which a page is rendered, and the time zone in which it displays timestamps.

use chrono::{DateTime, NaiveDate};
use governance::Timestamp;
use governance::zone::Tz;
use leptos::prelude::*;
use service::{Caller, Error, System};

use crate::AppError;
use crate::kit::{Time, format_relative};
use crate::session::{caller, system};

/// The current time and the organization's time zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    pub now: Timestamp,
    pub zone: Tz,
}

impl Moment {
    /// Loads the moment for the caller of the current HTTP request.
    pub async fn load() -> Result<Self, AppError> {
        Ok(Self::for_caller(&system()?, &caller().await?).await?)
    }

    pub async fn for_caller(system: &System, caller: &Caller) -> Result<Self, Error> {
        let organization = service::directory::organization::show(system, caller).await?;
        Ok(Self { now: system.now(), zone: organization.timezone.parse().unwrap_or(Tz::UTC) })
    }

    /// Converts a timestamp to the organization's time zone.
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
