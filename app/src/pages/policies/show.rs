//! `/approval-policies/{id}`: a policy's summary, bindings, history and recent versions.

use governance::authoring::analysis::{PolicyFinding, PolicyFlaw};
use governance::ids::{OrganizationId, TemplateId};
use governance::wire::Page;
use governance::wire::events::EventView;
use governance::wire::policies::{PolicyView, VersionView};
use governance::{Permission, Scope};
use leptos::prelude::*;
use leptos_meta::Title;
use service::page::PageRequest;
use service::policies::ChangeSubject;
use service::{Caller, System, directory};
use std::collections::BTreeSet;
use uuid::Uuid;
use words::view;

use super::breadcrumbs;
use crate::components::markdown::Markdown;
use crate::components::policies::scope::{scope_icon, scope_title};
use crate::components::policies::{
    ArchivePolicyCard, BindForm, BindFormChoice, BindingChangeErrors, BindingTable, ChangeHistory, FindingNotices,
    HISTORY_PAGE_SIZE, InfeasibleNotice, MAX_RECENT_VERSIONS, OlderVersionsNotice, PolicySummary, RecentVersions,
    findings_for_policy,
};
use crate::components::resources::cluster_label;
use crate::form;
use crate::islands::editor::PrefetchEditor;
use crate::kit::{Badge, Card, Choice, EmptyState, ErrorSummary, Glyph, LinkButton, Notice, PageHeader, Tone, Variant};
use crate::moment::Moment;
use crate::pages::pending_change::WaitingChanges;
use crate::server_functions::policies::archive::ArchivePolicy;
use crate::session::{system, viewer};
use crate::{AppError, page};

struct PolicyPageData {
    policy: PolicyView,
    /// The most recent versions.
    versions: Vec<VersionView>,
    history: Page<EventView>,
    /// The resources that the policy isn't bound to yet.
    unbound: Vec<Choice>,
    waiting: WaitingChanges,
    /// The number of pending requests that use an older version.
    older_version_requests: u64,
    findings: Vec<PolicyFinding>,
    organization: OrganizationId,
    can_manage: bool,
    can_invite: bool,
    moment: Moment,
}

#[component]
pub fn PolicyPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<PolicyPageData, AppError> {
    let id: TemplateId = page::param("id")?;
    let system = system()?;
    let viewer = viewer().await?;
    let caller = &viewer.caller;
    let policy = service::policies::show(&system, caller, id).await?;
    let recent = PageRequest { after: None, limit: Some(MAX_RECENT_VERSIONS) };
    let seek = PageRequest { after: page::query("after"), limit: Some(HISTORY_PAGE_SIZE) };
    Ok(PolicyPageData {
        history: service::policies::history(&system, caller, id, &seek).await?,
        versions: service::policies::versions(&system, caller, id, &recent).await?.items,
        unbound: unbound_resources(&system, caller, &policy).await?,
        waiting: WaitingChanges::load(&system, caller, ChangeSubject::Policy(id)).await?,
        older_version_requests: service::requests::count_on_older_versions(&system, caller, id).await?,
        findings: findings_for_policy(&service::policies::findings(&system, caller).await?, id),
        organization: caller.organization,
        can_manage: viewer.can(Permission::PoliciesManage),
        can_invite: viewer.can(Permission::MembersManage),
        moment: Moment::load().await?,
        policy,
    })
}

async fn unbound_resources(system: &System, caller: &Caller, policy: &PolicyView) -> Result<Vec<Choice>, AppError> {
    let named = |id: Uuid, name: String| (Some(id), Choice::new(name.clone(), name));
    let all: Vec<_> = match policy.body.scope.parse() {
        Ok(Scope::Project) => {
            directory::projects::list(system, caller).await?.into_iter().map(|one| named(one.id, one.slug)).collect()
        }
        Ok(Scope::Environment) => {
            let all = directory::environments::list(system, caller).await?.into_iter();
            all.map(|one| named(one.id, format!("{}/{}", one.project.name, one.name))).collect()
        }
        Ok(Scope::Cluster) => {
            let all = directory::clusters::list(system, caller).await?.into_iter();
            all.map(|one| (Some(one.id), Choice::new(&one.slug, cluster_label(&one)))).collect()
        }
        Ok(Scope::Organization) | Err(_) => vec![(None, Choice::new("", t!(bindings.the_organization)))],
    };
    let bound: BTreeSet<_> =
        policy.bindings.iter().map(|binding| binding.resource.as_ref().map(|one| one.id)).collect();
    Ok(all.into_iter().filter(|(id, _)| !bound.contains(id)).map(|(_, choice)| choice).collect())
}

fn render(data: PolicyPageData) -> impl IntoView {
    let PolicyPageData {
        policy,
        versions,
        history,
        unbound,
        waiting,
        older_version_requests: older,
        mut findings,
        organization,
        can_manage: manages,
        can_invite,
        moment,
    } = data;
    let (id, name, archived) = (policy.id, policy.body.name.clone(), policy.archived);
    let level = policy.body.scope.parse().unwrap_or(Scope::Organization);
    let badges = view! {
        {policy.bindings.is_empty().then(|| view! { <Badge icon=scope_icon(level)>{scope_title(level)}</Badge> })}
        {archived.then(|| view! { <Badge icon=Glyph::Archive>{t!(policies.archived)}</Badge> })}
    };
    // The empty bindings card already says that the policy is unbound.
    findings.retain(|finding| finding.code != PolicyFlaw::Unbound);
    let (bound, all) = (policy.bindings.len(), policy.version);
    let (reasons, in_vain) = (policy.infeasible.clone(), policy.in_vain.clone());
    let listed = (!archived).then(|| bindings_card(&policy, organization, manages));
    let actions = (manages && !archived).then(|| {
        view! {
            <LinkButton href=format!("/simulator?policy={id}") icon=Glyph::Play>{t!(policies.simulate)}</LinkButton>
            <LinkButton href=format!("/approval-policies/{id}/replay") icon=Glyph::History>{t!(policies.replay)}</LinkButton>
            <LinkButton href=format!("/approval-policies/{id}/edit") variant=Variant::Primary icon=Glyph::Pencil>{t!(policies.edit)}</LinkButton>
        }
    });
    let prefetch = actions.is_some().then(|| view! { <PrefetchEditor /> });
    let (description, named) = (policy.body.description.clone(), name.clone());
    let problems = form::state_for::<ArchivePolicy>().problems(&[]);
    view! {
        <Title text=name.clone() />
        <div class="page">
            <PageHeader
                title=name.clone()
                breadcrumb=breadcrumbs()
                badges=badges.into_any()
                actions=actions.into_any()
            />
            {(!description.is_empty()).then(|| view! { <div class="policy-description"><Markdown text=description /></div> })}
            <ErrorSummary errors=problems title=t!(policies.archive_failed) />
            {waiting.notices()}
            {prefetch}
            <OlderVersionsNotice id count=older />
            {archived.then(|| view! {
                <Notice tone=Tone::Neutral icon=Glyph::Archive title=t!(policies.archived_title)>
                    {t!(policies.archived_text)}
                </Notice>
            })}
            {(!archived).then(|| view! { <InfeasibleNotice reasons blocked_requesters=in_vain can_invite /> })}
            <FindingNotices findings />
            <div class="split">
                <div class="stack">
                    <Card title=t!(policies.summary_title)><PolicySummary policy /></Card>
                    {listed}
                    <ChangeHistory path=format!("/approval-policies/{id}") events=history is_first_page=page::query("after").is_none() moment />
                </div>
                <aside class="stack">
                    {(manages && !archived && !unbound.is_empty()).then(|| bind_form_card(id, level, unbound))}
                    <RecentVersions id versions total=all moment />
                </aside>
            </div>
            {(manages && !archived).then(|| view! { <ArchivePolicyCard id name=named bindings=bound /> })}
        </div>
    }
}

fn bindings_card(policy: &PolicyView, organization: OrganizationId, can_manage: bool) -> impl IntoView + use<> {
    let next = can_manage.then(|| format!("/approval-policies/{}", policy.id));
    let list = if policy.bindings.is_empty() {
        let scope = &policy.body.scope;
        view! {
            <EmptyState
                icon=Glyph::Link
                title=t!(bindings.not_in_use)
                text=t!(bindings.empty_text, scope)
            />
        }
        .into_any()
    } else {
        let caption = t!(bindings.caption, policy = policy.body.name);
        view! { <BindingTable caption bindings=policy.bindings.clone() environments=policy.body.conditions.environments.clone() organization next /> }.into_any()
    };
    view! {
        <BindingChangeErrors />
        <Card title=t!(bindings.title) flush=true id="bindings">{list}</Card>
    }
}

fn bind_form_card(id: TemplateId, level: Scope, unbound: Vec<Choice>) -> impl IntoView {
    let next = format!("/approval-policies/{id}");
    let open = BindFormChoice::Resource { policy: id.to_string(), choices: unbound };
    let title = match level {
        Scope::Organization => t!(bindings.bind_to_organization),
        Scope::Project => t!(bindings.bind_to_project),
        Scope::Cluster => t!(bindings.bind_to_cluster),
        Scope::Environment => t!(bindings.bind_to_environment),
    };
    view! { <Card title><BindForm level to_choose=open next /></Card> }
}
