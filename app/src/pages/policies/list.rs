//! `/approval-policies`: every policy with its quorum, conditions and bindings.

use governance::Permission;
use governance::authoring::analysis::{PolicyFinding, PolicyFlaw};
use governance::support::names::{search_key, sort_key};
use governance::wire::Page;
use governance::wire::policies::PolicyView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::page::PageRequest;
use service::policies::{ChangeSubject, PendingChange};
use service::{Caller, System};
use words::view;

use crate::components::policies::{FindingsSummary, PendingNotices, PolicyList, PolicyTabs, PresetCards};
use crate::components::settings::DuplicateNamesNotice;
use crate::islands::editor::PrefetchEditor;
use crate::kit::{Card, Choice, EmptyState, FilterForm, Filters, Glyph, LinkButton, PageHeader, Select, Variant};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};

/// The list of active or archived policies.
#[component]
pub fn PoliciesPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = viewer().await?;
            let archived = page::query("archived").is_some();
            let seek = PageRequest { after: page::query("after"), limit: None };
            let system = system()?;
            let mut policies = match page::query("q") {
                Some(text) => search(&system, &viewer.caller, archived, &text).await?,
                None => service::policies::list(&system, &viewer.caller, archived, &seek).await?,
            };
            // Sorts within this page only, because pagination follows the order of the REST API.
            policies.items.sort_by_cached_key(|policy| sort_key(&policy.body.name));
            // Archived policies don't apply, so they have no findings.
            let mut findings =
                if archived { Vec::new() } else { service::policies::findings(&system, &viewer.caller).await? };
            let pending = service::policies::pending_changes(&system, &viewer.caller).await?;
            // Don't report a policy as unbound while a change to it awaits approval.
            let has_pending_change = |finding: &PolicyFinding| {
                pending.iter().any(|change| change.subject == ChangeSubject::Policy(finding.policy.id.into()))
            };
            findings.retain(|finding| finding.code != PolicyFlaw::Unbound || !has_pending_change(finding));
            Ok::<_, AppError>((viewer, archived, policies, findings, pending))
        },
        |(viewer, archived, policies, findings, pending)| render(&viewer, archived, policies, findings, pending),
    )
}

fn render(
    viewer: &Viewer,
    archived: bool,
    policies: Page<PolicyView>,
    findings: Vec<PolicyFinding>,
    pending: Vec<PendingChange>,
) -> impl IntoView + use<> {
    let summary = findings.clone();
    // A policy that a waiting file creates has no row yet.
    let mut new = pending.clone();
    new.retain(|change| change.is_new && matches!(change.subject, ChangeSubject::Policy(_)));
    let can_manage = viewer.can(Permission::PoliciesManage);
    let simulate = (can_manage || viewer.can(Permission::RequestsOpen)).then(|| {
        view! { <LinkButton href="/simulator" icon=Glyph::Play>{t!(policies.simulate)}</LinkButton> }
    });
    let create = can_manage.then(|| {
        view! {
            <LinkButton href="/approval-policies/new" variant=Variant::Primary icon=Glyph::Plus>{t!(policies.create)}</LinkButton>
        }
    });
    let more = policies.next.clone().map(|next| {
        let archived_param = if archived { "archived=true&" } else { "" };
        view! { <LinkButton href=format!("/approval-policies?{archived_param}after={next}")>{t!(policies.next_page)}</LinkButton> }
    });
    let organization = viewer.caller.organization;
    let named = policies.items.iter().filter(|policy| !policy.archived);
    let named = named.map(|policy| (policy.body.name.clone(), format!("/approval-policies/{}", policy.id))).collect();
    let searched = page::query("q").unwrap_or_default();
    let list = match (policies.items.is_empty(), archived) {
        (true, _) if !searched.is_empty() => {
            view! { <Card><EmptyState icon=Glyph::Search title=t!(policies.no_match) /></Card> }.into_any()
        }
        (false, _) => {
            view! { <Card flush=true><PolicyList policies=policies.items findings pending organization /></Card> }
                .into_any()
        }
        (true, true) => view! {
            <Card>
                <EmptyState
                    icon=Glyph::Archive
                    title=t!(policies.no_archived_title)
                    text=t!(policies.no_archived_text)
                />
            </Card>
        }
        .into_any(),
        (true, false) => empty_state(can_manage).into_any(),
    };
    let (choices, selected) =
        (vec![Choice::new("true", t!(policies.archived_tab))], if archived { "true" } else { "" });
    view! {
        <Title text=t!(policies.title) />
        <div class="page">
            <PageHeader
                title=t!(policies.title)
                description=t!(policies.description)
                actions=view! { {simulate} {create} }.into_any()
            />
            <PolicyTabs current="/approval-policies" />
            <FilterForm parts="policy-list">
                <Filters label=t!(policies.search) search=t!(policies.search) searched>
                    <Select name="archived" label=t!(policies.state_label) blank=t!(policies.active_tab) choices selected />
                </Filters>
            </FilterForm>
            <div id="policy-list" class="stack">
                <PendingNotices changes=new />
                <FindingsSummary findings=summary />
                <DuplicateNamesNotice kind=t!(policies.same_names_kind) items=named />
                {list}
                {more.map(|more| view! { <div class="actions">{more}</div> })}
            </div>
            {can_manage.then(|| view! { <PrefetchEditor /> })}
        </div>
    }
}

/// Returns the policies whose name, description, actions, approvers or bound resources contain the text, on all pages.
async fn search(system: &System, caller: &Caller, archived: bool, text: &str) -> Result<Page<PolicyView>, AppError> {
    let (text, mut items, mut seek) = (search_key(text), Vec::new(), PageRequest::first());
    let matches = |policy: &PolicyView| {
        let own = [
            &policy.body.name,
            &policy.body.description,
            &policy.quorum_description,
            &policy.approvers_description,
            &policy.conditions_description,
        ];
        let spaced: Vec<String> = policy.body.actions.iter().map(|key| key.replace(['.', '_'], " ")).collect();
        let places = policy.bindings.iter().map(|binding| &binding.name);
        own.into_iter()
            .chain(&policy.body.actions)
            .chain(&spaced)
            .chain(places)
            .any(|field| search_key(field).contains(&text))
    };
    loop {
        let page = service::policies::list(system, caller, archived, &seek).await?;
        items.extend(page.items.into_iter().filter(matches));
        seek.after = page.next;
        if seek.after.is_none() {
            return Ok(Page { items, next: None });
        }
    }
}

fn empty_state(can_manage: bool) -> impl IntoView {
    let next = if can_manage { t!(policies.empty_use_example) } else { t!(policies.empty_ask_admin) };
    view! {
        <Card>
            <EmptyState
                icon=Glyph::ShieldCheck
                title=t!(policies.empty_title)
                text=t!(policies.empty_text, next)
            />
        </Card>
        {can_manage.then(|| view! {
            <section class="section">
                <div class="section-header"><h2>{t!(policies.examples_title)}</h2></div>
                <PresetCards />
            </section>
        })}
    }
}
