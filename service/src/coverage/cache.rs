//! Caches the protection of all targets, because the home page asks for it on every visit.

use crate::store::database::cache::{OrgCache, lock};
use crate::{Caller, Error, System};
use governance::authoring::analysis::ProtectionAnalysis;
use governance::wire::coverage::CoverageItem;
use governance::{Action, Facts, Target, Timestamp};
use std::ops::Range;
use std::sync::Arc;

const MAX_ACTIONS_PER_ORGANIZATION: usize = 5;
const MAX_CACHED_ITEMS: usize = 20_000;

/// The targets of an action with their items, in the order in which they're shown.
pub(super) type Items = Arc<[(Target, CoverageItem)]>;

/// The entries of each organization, the newest last.
#[derive(Debug, Default)]
pub(crate) struct CoverageCache(OrgCache<Vec<Entry>>);

#[derive(Debug)]
struct Entry {
    actions: Vec<Action>,
    targets: Targets,
    facts: Facts,
    valid: Range<Timestamp>,
    items: Items,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Targets {
    All,
    Clusters,
}

/// Returns the targets of the first action, each with the protection of its weakest one.
pub(super) async fn items(system: &System, caller: &Caller, facts: &Facts, actions: &[Action]) -> Result<Items, Error> {
    load(system, caller, facts, actions, Targets::All).await
}

/// Like [`items`], for whole clusters only. They are few, so their many actions cost little.
pub(super) async fn clusters(
    system: &System,
    caller: &Caller,
    facts: &Facts,
    actions: &[Action],
) -> Result<Items, Error> {
    load(system, caller, facts, actions, Targets::Clusters).await
}

async fn load(
    system: &System,
    caller: &Caller,
    facts: &Facts,
    actions: &[Action],
    targets: Targets,
) -> Result<Items, Error> {
    let (cache, now) = (&system.analyses().coverage.0, system.now());
    let facts = &facts.without_sessions();
    let entries = cache.entry(caller.organization);
    let is_current = |entry: &Entry| entry.valid.contains(&now) && entry.facts == *facts;
    let is_wanted = |entry: &Entry| entry.actions == actions && entry.targets == targets;
    if let Some(entry) = lock(&entries).iter().find(|entry| is_wanted(entry) && is_current(entry)) {
        return Ok(entry.items.clone());
    }
    let analyzed = facts.clone();
    let compared = actions.to_vec();
    let analyze = move || {
        let mut analysis = ProtectionAnalysis::new(&analyzed, now);
        let items = match targets {
            Targets::All => CoverageItem::all_weakest(&compared, &analyzed.resources, &mut analysis),
            Targets::Clusters => CoverageItem::weakest_on_clusters(&compared, &analyzed.resources, &mut analysis),
        };
        (Items::from(items), analysis.valid_until())
    };
    let (items, until) = system.analyses().run(analyze).await?;
    let size = {
        let mut entries = lock(&entries);
        entries.retain(|entry| !is_wanted(entry) && is_current(entry));
        if entries.len() == MAX_ACTIONS_PER_ORGANIZATION {
            entries.remove(0);
        }
        entries.push(Entry {
            actions: actions.to_vec(),
            targets,
            facts: facts.clone(),
            valid: now..until,
            items: items.clone(),
        });
        // The facts count, too, because an entry keeps them after their own cache has dropped them.
        entries.iter().map(|entry| entry.items.len()).sum::<usize>() + facts.roster.members().count()
    };
    cache.set_size_and_evict(caller.organization, size, MAX_CACHED_ITEMS);
    Ok(items)
}
