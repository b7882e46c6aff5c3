//! The tokens with which Countersign re-runs a job at GitHub or GitLab once its request can run.
//!
//! A re-run grants nothing, because the job still claims its request. [`Reruns`](crate::outbox::Reruns) makes the calls.
//! Managing a token needs `members.manage` and `tokens.manage`, as for service accounts.

mod api;
mod list_tokens;
mod remove_token;
mod save_token;
pub(crate) mod starters;

pub use api::{CodeHostApi, HostAccess, HostAccount, HostError, HostErrorKind};
pub use list_tokens::list_tokens;
pub use remove_token::remove_token;
pub use save_token::save_token;

use crate::Error;
use crate::store::Tx;
use crate::store::audit::events::{self, EventSubject};
use crate::store::organization::organizations;
use governance::Timestamp;
use governance::event::{Actor, EventDetail};
use governance::ids::OrganizationId;
use governance::reporting::evidence::{Evidence, TokenChange};

/// Records an important event about a token. `change` is its sentence.
pub(crate) async fn record_token_change(
    tx: &Tx,
    organization: OrganizationId,
    actor: Actor,
    kind: TokenChange,
    change: String,
    now: Timestamp,
) -> Result<(), Error> {
    let name = organizations::reference(tx, organization).await?.name;
    let subject = EventSubject::from(t!(subjects.organization, name));
    let event = subject.into_event(actor, EventDetail::OrganizationChanged { change }, now);
    events::append_with_evidence(tx, organization, &[event], vec![Evidence::for_code_host_token(kind)]).await.map(drop)
}
