//! Lists when a policy was saved, bound, put into test mode and unbound.

use super::versions::begin_read;
use crate::page::PageRequest;
use crate::store::audit::log;
use crate::store::organization::facts;
use crate::store::policies;
use crate::{Caller, Error, System};
use governance::ids::TemplateId;
use governance::wire::Page;
use governance::wire::events::EventView;

/// Events from before this many versions keep their recorded sentence.
const MAX_READ_VERSIONS: u64 = 200;

/// Returns the events of a policy and its bindings, newest first. Every member can see them. A binding's place includes
/// the environments that the policy named at the time.
#[operation]
pub async fn history(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    seek: &PageRequest,
) -> Result<Page<EventView>, Error> {
    let before = seek.parse_cursor()?;
    let (tx, policy) = begin_read(system, caller, id).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut items = log::for_policy(&tx, caller.organization, &policy, before, seek.limit() + 1, &roster).await?;
    let next = seek.truncate_to_page(&mut items, |event| event.sequence.to_string());
    let versions = policies::versions(&tx, id, None, MAX_READ_VERSIONS).await?;
    for event in &mut items {
        if let Some(version) = versions.iter().find(|version| version.saved_at <= event.at) {
            event.add_environments_to_place(&version.template);
        }
    }
    caller.reader().unlink(&tx, &mut items, system.now()).await?;
    Ok(Page { items, next })
}
