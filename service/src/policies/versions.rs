//! Lists and compares the versions of a policy.

use super::analysis::analyze_cached;
use super::view::version_view;
use crate::page::PageRequest;
use crate::store::organization::facts;
use crate::store::policies::PolicyRecord;
use crate::store::{Tx, policies};
use crate::{Caller, Error, System};
use governance::authoring::analysis;
use governance::ids::TemplateId;
use governance::policy::describe::changes;
use governance::policy::{Change, ChangeSet, Place, PolicyBody, Template};
use governance::wire::Page;
use governance::wire::comparisons::ComparisonView;
use governance::wire::directory::TokenScope;
use governance::wire::policies::VersionView;
use governance::{Facts, Permission};

/// Returns a policy's versions, newest first. Every member can see them.
#[operation]
pub async fn versions(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    seek: &PageRequest,
) -> Result<Page<VersionView>, Error> {
    let before = seek.parse_cursor::<u32>()?;
    let (tx, _) = begin_read(system, caller, id).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    // Load one extra version. It shows whether there is a next page, and the last item is compared with it.
    let all = policies::versions(&tx, id, before, seek.limit() + 1).await?;
    let views = all.iter().enumerate().map(|(index, version)| version_view(version, all.get(index + 1), &facts));
    let mut items = views.collect();
    let next = seek.truncate_to_page(&mut items, |version: &VersionView| version.version.to_string());
    Ok(Page { items, next })
}

#[operation]
pub async fn version(system: &System, caller: &Caller, id: TemplateId, number: u32) -> Result<VersionView, Error> {
    let (tx, _) = begin_read(system, caller, id).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let requested = policies::find_version(&tx, id, number).await?;
    let before = policies::versions(&tx, id, Some(number), 1).await?;
    Ok(version_view(&requested, before.first(), &facts))
}

/// Compares two versions of a policy, including whether the policy gets weaker or stronger for its current bindings.
/// `to` defaults to the current version, and `from` to the version before `to`. Every member can see the result.
#[operation]
pub async fn compare(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    from: Option<u32>,
    to: Option<u32>,
) -> Result<ComparisonView, Error> {
    let (tx, stored) = begin_read(system, caller, id).await?;
    let to = to.unwrap_or(stored.current.version);
    let from = from.unwrap_or_else(|| to.saturating_sub(1).max(1));
    let (old, new) = (policies::find_version(&tx, id, from).await?, policies::find_version(&tx, id, to).await?);
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    build_comparison(system, id, (from, old.template), (Some(to), new.template), facts).await
}

/// Compares a draft with the current version of a policy. Writes nothing. Needs `policies.manage`.
#[operation]
pub async fn compare_draft(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    body: &PolicyBody,
) -> Result<ComparisonView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let current = policies::find(&tx, caller.organization, id).await?.current;
    drop(tx);
    let draft = body.check_for_save(&facts.roster, facts.resources.actions())?.with_line_ends_of(&current.template);
    let mut found = if draft == current.template {
        analyze_cached(system, caller.organization, facts.clone()).await?
    } else {
        let (mut with_draft, now) = (facts.clone(), system.now());
        if let Some(policy) = with_draft.policies.policies.iter_mut().find(|policy| policy.id == id) {
            policy.template = draft.clone();
        }
        system.analyses().run(move || analysis::findings(&with_draft, now)).await?
    };
    found.retain(|finding| finding.policy.id == id.0);
    let save = ChangeSet::from(Change::Save { policy: id, base: current.version, template: draft.clone() });
    let (before, now) = (facts.clone(), system.now());
    let gaps = system.analyses().run(move || save.opened_gaps(&before, now)).await?;
    let compared = build_comparison(system, id, (current.version, current.template), (None, draft), facts).await?;
    let description =
        gaps.iter().fold(compared.description.clone(), |description, gap| format!("{description} {}", gap.description));
    Ok(ComparisonView { findings: found, description, ..compared })
}

/// Begins a read transaction and loads a live or archived policy.
pub(super) async fn begin_read(system: &System, caller: &Caller, id: TemplateId) -> Result<(Tx, PolicyRecord), Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let stored = policies::find(&tx, caller.organization, id).await?;
    Ok((tx, stored))
}

async fn build_comparison(
    system: &System,
    id: TemplateId,
    (from, old): (u32, Template),
    (to, new): (Option<u32>, Template),
    facts: Facts,
) -> Result<ComparisonView, Error> {
    let now = system.now();
    let work = move || {
        // A version with a different scope matches no binding. Both versions are then compared as if bound everywhere.
        let matches_scope = |place: &Place| place.scope() == old.scope && place.scope() == new.scope;
        let bound = facts.policies.bindings_of(id).map(|binding| binding.place);
        let places: Vec<Place> = bound.filter(matches_scope).collect();
        let comparison = analysis::compare(&old, &new, &places, &facts, now);
        ComparisonView::new(from, to, comparison, changes(&old, &new, &facts.roster, facts.resources.actions()), &facts)
    };
    system.analyses().run(work).await
}
