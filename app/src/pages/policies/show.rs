//! `/approval-policies/{id}`: a policy's summary, bindings and recent versions.

use governance::analysis::{PolicyFinding, PolicyFlaw};
use governance::ids::{OrganizationId, TemplateId};
use governance::wire::policies::{PolicyView, VersionView};
use governance::wire::requests::RequestView;
use governance::{Permission, Scope};
use leptos::prelude::*;
use leptos_meta::Title;
use service::page::Seek;
use service::policies::PendingChange;
use service::{Caller, System, directory};
use words::view;

use super::trail;
use crate::components::policies::scope::{glyph, title};
use crate::components::policies::{
    Archive, BindForm, BindingTable, ChangeRefused, FindingNotices, InWords, Infeasible, OlderVersions, Open,
    PendingNotices, RECENT, RecentVersions, WaitingChange, about,
};
use crate::form;
use crate::kit::{
    Badge, Card, Choice, EmptyState, ErrorSummary, Glyph, LinkButton, Notice, PageHeader, PrefetchWasm, Tone, Variant,
};
use crate::moment::Moment;
use crate::pages::waiting::waiting;
use crate::server_functions::policies::archive::ArchivePolicy;
use crate::session::{system, viewer};
use crate::{Refused, page};

struct PolicyPageData {
    policy: PolicyView,
    /// The most recent versions.
    versions: Vec<VersionView>,
    /// The resources that the policy isn't bound to yet.
    unbound: Vec<Choice>,
    /// The approval request for the change that the viewer just submitted.
    waiting: Option<RequestView>,
    /// The number of pending requests that use an older version.
    older: u64,
    findings: Vec<PolicyFinding>,
    /// Changes to any policy that await approval.
    pending: Vec<PendingChange>,
    organization: OrganizationId,
    manages: bool,
    can_invite: bool,
    moment: Moment,
}

#[component]
pub fn PolicyPage() -> impl IntoView {
    page::inside(load(), body)
}

async fn load() -> Result<PolicyPageData, Refused> {
    let id: TemplateId = page::param("id")?;
    let system = system()?;
    let viewer = viewer().await?;
    let caller = &viewer.caller;
    let policy = service::policies::show(&system, caller, id).await?;
    let recent = Seek { after: None, limit: Some(RECENT) };
    Ok(PolicyPageData {
        versions: service::policies::versions(&system, caller, id, &recent).await?.items,
        unbound: unbound(&system, caller, &policy).await?,
        waiting: waiting(&system, caller).await?,
        older: service::requests::on_older_versions(&system, caller, id).await?,
        findings: about(&service::policies::findings(&system, caller).await?, id),
        pending: service::policies::pending(&system, caller).await?,
        organization: caller.organization,
        manages: viewer.may(Permission::PoliciesManage),
        can_invite: viewer.may(Permission::MembersManage),
        moment: Moment::load().await?,
        policy,
    })
}

async fn unbound(system: &System, caller: &Caller, policy: &PolicyView) -> Result<Vec<Choice>, Refused> {
    let all = match policy.body.scope.parse() {
        Ok(Scope::Project) => {
            let projects = directory::projects::list(system, caller).await?;
            projects.into_iter().map(|project| Choice::new(project.id.to_string(), project.slug)).collect()
        }
        Ok(Scope::Environment) => {
            let environments = directory::environments::list(system, caller).await?.into_iter().map(|environment| {
                let label = format!("{} / {}", environment.project.name, environment.name);
                Choice::new(environment.id.to_string(), label).group(environment.project.name)
            });
            environments.collect()
        }
        Ok(Scope::Cluster) => {
            let clusters = directory::clusters::list(system, caller).await?;
            clusters.into_iter().map(|cluster| Choice::new(cluster.id.to_string(), cluster.slug)).collect()
        }
        Ok(Scope::Organization) | Err(()) => vec![Choice::new("", t!(bindings.the_organization))],
    };
    let bound = |choice: &Choice| {
        policy.bindings.iter().any(|binding| {
            binding.resource.as_ref().map(|resource| resource.id.to_string()).unwrap_or_default() == choice.value
        })
    };
    Ok(all.into_iter().filter(|choice: &Choice| !bound(choice)).collect())
}

fn body(data: PolicyPageData) -> impl IntoView {
    let PolicyPageData {
        policy,
        versions,
        unbound,
        waiting,
        older,
        mut findings,
        mut pending,
        organization,
        manages,
        can_invite,
        moment,
    } = data;
    // The change that the viewer just submitted has its own notice.
    pending.retain(|change| waiting.as_ref().is_none_or(|request| request.id != change.request));
    let (id, name, archived) = (policy.id, policy.body.name.clone(), policy.archived);
    let level = policy.body.scope.parse().unwrap_or(Scope::Organization);
    let badges = view! {
        <Badge icon=glyph(level)>{title(level)}</Badge>
        {archived.then(|| view! { <Badge icon=Glyph::Archive>{t!(policies.archived)}</Badge> })}
    };
    // The empty bindings card already says that the policy is unbound.
    findings.retain(|finding| finding.code != PolicyFlaw::Unbound);
    let (bound, all) = (policy.bindings.len(), policy.version);
    let (reasons, in_vain) = (policy.infeasible.clone(), policy.in_vain.clone());
    let listed = (!archived).then(|| bindings(&policy, organization, manages));
    let actions = (manages && !archived).then(|| {
        view! {
            <LinkButton href=format!("/simulator?policy={id}") icon=Glyph::Play>{t!(policies.simulate)}</LinkButton>
            <LinkButton href=format!("/approval-policies/{id}/replay") icon=Glyph::History>{t!(policies.replay)}</LinkButton>
            <LinkButton href=format!("/approval-policies/{id}/edit") variant=Variant::Primary icon=Glyph::Pencil>{t!(policies.edit)}</LinkButton>
        }
    });
    let prefetch = actions.is_some().then(|| view! { <PrefetchWasm /> });
    let (description, named) = (policy.body.description.clone(), name.clone());
    let problems = form::of::<ArchivePolicy>().problems(&[]);
    view! {
        <Title text=name.clone() />
        <div class="page">
            <PageHeader
                title=name.clone()
                description
                breadcrumb=trail()
                badges=badges.into_any()
                actions=actions.into_any()
            />
            <ErrorSummary errors=problems title=t!(policies.archive_failed) />
            {waiting.map(|request| view! { <WaitingChange request /> })}
            {prefetch}
            <PendingNotices changes=pending policy=id />
            <OlderVersions id count=older />
            {archived.then(|| view! {
                <Notice tone=Tone::Neutral icon=Glyph::Archive title=t!(policies.archived_title)>
                    {t!(policies.archived_text)}
                </Notice>
            })}
            {(!archived).then(|| view! { <Infeasible reasons in_vain can_invite /> })}
            <FindingNotices findings />
            <div class="split">
                <div class="stack">
                    <Card title=t!(policies.summary_title)><InWords policy /></Card>
                    {listed}
                </div>
                <aside class="stack">
                    {(manages && !archived && !unbound.is_empty()).then(|| bind(id, level, unbound))}
                    <RecentVersions id versions all moment />
                </aside>
            </div>
            {(manages && !archived).then(|| view! { <Archive id name=named bindings=bound /> })}
        </div>
    }
}

fn bindings(policy: &PolicyView, organization: OrganizationId, manages: bool) -> impl IntoView + use<> {
    let next = manages.then(|| format!("/approval-policies/{}", policy.id));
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
        view! { <BindingTable caption bindings=policy.bindings.clone() organization next /> }.into_any()
    };
    view! {
        <ChangeRefused />
        <Card title=t!(bindings.title) flush=true id="bindings">{list}</Card>
    }
}

fn bind(id: TemplateId, level: Scope, unbound: Vec<Choice>) -> impl IntoView {
    let next = format!("/approval-policies/{id}");
    let open = Open::Resource { policy: id.to_string(), choices: unbound };
    let title = match level {
        Scope::Organization => t!(bindings.bind_to_organization),
        Scope::Project => t!(bindings.bind_to_project),
        Scope::Cluster => t!(bindings.bind_to_cluster),
        Scope::Environment => t!(bindings.bind_to_environment),
    };
    view! { <Card title><BindForm level open next /></Card> }
}
