//! `/approval-policies/{id}/versions`: a policy's version history, paginated with `?after=51`. `?from=2&to=5` compares
//! two versions.

use governance::Permission;
use governance::ids::TemplateId;
use governance::wire::Page;
use governance::wire::comparisons::ComparisonView;
use governance::wire::policies::{PolicyView, VersionView};
use leptos::prelude::*;
use leptos_meta::Title;
use service::page::PageRequest;
use words::view;

use super::policy_breadcrumbs;
use crate::components::policies::{
    CompareVersionsForm, LockoutConfirmationForm, RestorablePolicy, VersionComparisonCard, VersionHistory,
};
use crate::form;
use crate::kit::{Card, ErrorSummary, LinkButton, PageHeader};
use crate::moment::Moment;
use crate::server_functions::policies::restore::RestorePolicy;
use crate::session::{system, viewer};
use crate::{AppError, page};

struct VersionsPageData {
    policy: PolicyView,
    versions: Page<VersionView>,
    comparison: Option<ComparisonView>,
    can_manage: bool,
    moment: Moment,
}

/// The versions of a policy, newest first.
#[component]
pub fn VersionsPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<VersionsPageData, AppError> {
    let id: TemplateId = page::param("id")?;
    let number = |name| page::query(name).and_then(|text| text.parse::<u32>().ok());
    let (from, to) = (number("from"), number("to"));
    let seek = PageRequest { after: page::query("after"), limit: None };
    let (system, viewer) = (system()?, viewer().await?);
    let caller = &viewer.caller;
    let comparison = match (from, to) {
        (None, None) => None,
        _ => Some(service::policies::compare(&system, caller, id, from, to).await?),
    };
    Ok(VersionsPageData {
        policy: service::policies::show(&system, caller, id).await?,
        versions: service::policies::versions(&system, caller, id, &seek).await?,
        comparison,
        can_manage: viewer.can(Permission::PoliciesManage),
        moment: Moment::load().await?,
    })
}

fn render(data: VersionsPageData) -> impl IntoView {
    let VersionsPageData { policy, versions, comparison, can_manage: manages, moment } = data;
    let (id, name) = (policy.id, policy.body.name);
    let newest = policy.version;
    let compare = (newest > 1).then(|| {
        let to = comparison.as_ref().and_then(|comparison| comparison.to).unwrap_or(newest);
        let from = comparison.as_ref().map_or(newest - 1, |comparison| comparison.from);
        view! { <CompareVersionsForm versions=(1..=newest).rev().collect() from to /> }
    });
    let more = versions.next.map(|next| {
        view! {
            <LinkButton href=format!("/approval-policies/{id}/versions?after={next}")>{t!(policies.older_versions)}</LinkButton>
        }
    });
    let restorable =
        (manages && !policy.archived).then_some(RestorablePolicy { id, is_bound: !policy.bindings.is_empty() });
    let restoring = form::state_for::<RestorePolicy>();
    let problems = restoring.problems(&[]);
    let restore = t!(policies.restore_submit, version = restoring.value("version", ""));
    view! {
        <Title text=t!(policies.versions_page_title, name) />
        <div class="page page-narrow">
            <PageHeader
                title=t!(policies.versions_title)
                description=t!(policies.versions_description)
                breadcrumb=policy_breadcrumbs(&name, id)
            />
            <ErrorSummary errors=problems title=t!(policies.restore_failed) />
            <LockoutConfirmationForm form=restoring action={form::action::<RestorePolicy>()} submit=restore />
            {compare}
            {comparison.map(|comparison| view! { <VersionComparisonCard comparison /> })}
            <Card><VersionHistory id versions=versions.items current=newest restorable moment /></Card>
            {more.map(|more| view! { <div class="actions">{more}</div> })}
        </div>
    }
}
