//! The notices about changes that wait for approval.

use governance::ids::RequestId;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use service::policies::{self, ChangeSubject, PendingChange};
use service::{Caller, System, requests};
use words::view;

use crate::components::policies::{ChangeRequestNotice, PendingNotices};
use crate::{AppError, page};

/// The waiting changes of what a page shows.
pub struct WaitingChanges {
    /// The request whose id is in `?waits=…`, which the viewer has just submitted.
    submitted: Option<RequestView>,
    others: Vec<PendingChange>,
}

impl WaitingChanges {
    pub async fn load(system: &System, caller: &Caller, subject: ChangeSubject) -> Result<Self, AppError> {
        Self::load_where(system, caller, |change| change.subject == subject).await
    }

    pub async fn load_where(
        system: &System,
        caller: &Caller,
        is_shown: impl Fn(&PendingChange) -> bool,
    ) -> Result<Self, AppError> {
        let id = page::query("waits").and_then(|id| id.parse::<RequestId>().ok());
        let submitted = match id {
            Some(id) => Some(requests::show(system, caller, id).await?),
            None => None,
        };

        let mut others = policies::pending_changes(system, caller).await?;
        others.retain(|change| Some(change.request) != id && is_shown(change));
        Ok(Self { submitted, others })
    }

    pub fn notices(self) -> AnyView {
        view! {
            {self.submitted.map(|request| view! { <ChangeRequestNotice request /> })}
            <PendingNotices changes=self.others />
        }
        .into_any()
    }
}
