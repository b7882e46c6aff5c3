//! Describes the releases that the board and an environment's page show.

use super::{begin_read, images};
use crate::requests::reading::context::review_progress;
use crate::store::Tx;
use crate::store::requests::read_many;
use crate::store::requests::releases::{self, Ending, Label};
use crate::{Caller, Error, System};
use governance::ids::{EnvironmentId, RequestId};
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestProgress;
use governance::{Facts, Request, StateName, Timestamp};
use std::collections::{BTreeMap, BTreeSet};

const MAX_UNFINISHED: usize = 10;
const MAX_ENDED: usize = 8;
/// The last success of each leg is looked for among this many.
const MAX_SEARCHED: u64 = 50;

/// A deployment, a promotion or a rollback.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Release {
    pub id: RequestId,
    pub number: u64,
    pub is_rollback: bool,
    pub reason: String,
    /// See [`ReleaseImages::version`](governance::payloads::change_summary::ReleaseImages::version).
    pub version: Option<String>,
    pub leg: Option<String>,
    pub state: StateName,
    pub since: Timestamp,
    /// Present while it's pending.
    pub progress: Option<RequestProgress>,
    /// Whether it's the last success of its leg.
    pub is_latest: bool,
}

/// Returns the releases that wait or run, and then the last ones that have ended, with the last success of each leg.
#[operation]
pub async fn releases(system: &System, caller: &Caller, id: EnvironmentId) -> Result<Vec<Release>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let (tx, facts) = begin_read(system, caller).await?;
    let project = facts.resources.environment(id).ok_or(Error::NotFound("environment"))?.project;
    // A later release can be one that the caller can't read.
    let hides_some = caller.reader().limit(&tx).await?.is_some_and(|limit| limit.hides_resource(project.into()));
    let now = system.now();
    let mut unfinished = releases::unfinished(&tx, caller.reader(), &[id], now).await?.remove(&id).unwrap_or_default();
    unfinished.truncate(MAX_UNFINISHED);
    let endings = releases::recent_endings(&tx, caller.reader(), id, MAX_SEARCHED, now).await?;
    let mut found = describe(system, tx, caller, &unfinished, &endings, facts, now).await?;

    let mut listed = Vec::from_iter(unfinished.iter().filter_map(|id| found.remove(id)));
    let mut legs = BTreeSet::new();
    for (index, mut release) in endings.iter().filter_map(|ending| found.remove(&ending.request)).enumerate() {
        if release.state == StateName::Succeeded && !hides_some {
            // A release without a leg can have gone anywhere, so it counts only as the newest, and hides older legs.
            let is_hidden = legs.contains(&None) || (release.leg.is_none() && !legs.is_empty());
            release.is_latest = legs.insert(release.leg.clone()) && !is_hidden;
        }
        if index < MAX_ENDED || release.is_latest {
            listed.push(release);
        }
    }
    Ok(listed)
}

/// Loads the releases with a fixed number of statements. The caller must be able to read those that have ended.
pub(super) async fn describe(
    system: &System,
    tx: Tx,
    caller: &Caller,
    unfinished: &[RequestId],
    endings: &[Ending],
    facts: Facts,
    now: Timestamp,
) -> Result<BTreeMap<RequestId, Release>, Error> {
    let open = read_many(&tx, caller.reader(), unfinished.iter().map(|id| id.0).collect(), now).await?;
    let ids = Vec::from_iter(open.iter().map(|request| request.id).chain(endings.iter().map(|ending| ending.request)));
    let mut labels = releases::labels(&tx, &ids).await?;
    drop(tx);
    images::add_missing(system, &mut labels).await;

    let mut found = BTreeMap::new();
    for request in &open {
        let Some(label) = labels.remove(&request.id) else { continue };
        let release = Release::new(request.id, label, request.state_at(now), request.state_since(now), &facts);
        found.insert(request.id, Release { progress: progress(request, caller, &facts), ..release });
    }
    for ending in endings {
        let Some(label) = labels.remove(&ending.request) else { continue };
        found.insert(ending.request, Release::new(ending.request, label, ending.state, ending.at, &facts));
    }
    Ok(found)
}

fn progress(request: &Request, caller: &Caller, facts: &Facts) -> Option<RequestProgress> {
    if request.state.name() != StateName::Pending {
        return None;
    }
    review_progress(request, caller.token.is_none().then_some(caller.member), facts)
}

impl Release {
    fn new(id: RequestId, label: Label, state: StateName, since: Timestamp, facts: &Facts) -> Self {
        let Label { number, is_rollback, reason, project, images, artifact, leg } = label;
        let project = project.and_then(|id| facts.resources.project(id));
        let names =
            project.into_iter().flat_map(|project| [&project.slug, &project.name].into_iter().chain(&project.aliases));
        let version =
            images.unwrap_or_default().version(artifact.as_deref(), &Vec::from_iter(names.map(String::as_str)));
        Self { id, number, is_rollback, reason, version, leg, state, since, progress: None, is_latest: false }
    }
}
