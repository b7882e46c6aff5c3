//! The inbox, which lists pending, own and decided requests.

use std::collections::BTreeMap;

use governance::StateName;
use governance::evidence::ApprovalBasis;
use governance::ids::MemberId;
use governance::ids::RequestId;
use governance::wire::Page;
use governance::wire::requests::RequestWithContext;
use governance::{FieldErrors, Permission};
use leptos::prelude::*;
use leptos_meta::Title;
use service::page::PageRequest;
use service::{directory, policies, requests, service_accounts};
use words::view;

use super::empty_state::{InboxContext, empty_inbox};
use super::filter_form::{InboxFilterChoices, filter_form, order_labels};
use super::filters::{InboxQuery, InboxTab};
use crate::components::requests::row::RequestRow;
use crate::components::requests::shortcuts::ListShortcuts;
use crate::components::shell::Shortcuts;
use crate::islands::INBOX_LIST_ID;
use crate::islands::selection::SelectionBar;
use crate::kit::{
    Card, Choice, Disclosure, FilterChips, FilterForm, Glyph, Icon, LinkButton, PageHeader, Pagination, Tab, Tabs,
};
use crate::moment::Moment;
use crate::pages::filters::{ignored_filters_notice, period_menu, unknown_name_notices};
use crate::session::{system, viewer};
use crate::{AppError, page};

struct InboxPageData {
    query: InboxQuery,
    results: Page<RequestWithContext>,
    /// The discussions of the pending requests.
    discussions: BTreeMap<RequestId, requests::Discussion>,
    bases: BTreeMap<RequestId, ApprovalBasis>,
    /// The names in the filters that match nothing.
    unknown: FieldErrors,
    choices: InboxFilterChoices,
    me: MemberId,
    context: InboxContext,
    moment: Moment,
}

/// `/approvals`
#[component]
pub fn InboxPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let query = InboxQuery::from_url();
            let (system, viewer) = (system()?, viewer().await?);
            let caller = &viewer.caller;
            let seek = PageRequest { after: query.after.clone(), limit: None };
            let selected = query.to_service_query(viewer.moment.zone);
            let results = requests::list_with_context(&system, caller, &selected, &seek).await?;
            let unknown = requests::unknown_names(&system, caller, &selected.filter).await?;
            let [pending, decided] = [true, false].map(|is_pending| {
                let found = results.items.iter().filter(|request| (request.state == StateName::Pending) == is_pending);
                found.map(|request| request.id).collect::<Vec<_>>()
            });
            let bases = requests::bases(&system, caller, &decided).await?;
            let discussions = requests::discussions(&system, caller, &pending).await?;
            let first_page = PageRequest::first();
            let policies = policies::names(&system, caller).await?.into_iter();
            let choices = InboxFilterChoices {
                projects: directory::projects::list(&system, caller).await?,
                clusters: directory::clusters::list(&system, caller).await?,
                policies: policies.map(|policy| Choice::new(policy.id.to_string(), policy.name)).collect(),
                members: directory::members::list(&system, caller, None, &first_page).await?.items,
                service_accounts: service_accounts::names(&system, caller).await?,
            };
            let has_no_resources = choices.projects.is_empty() && choices.clusters.is_empty();
            let context = InboxContext {
                counts: viewer.counts,
                pending_for_others: viewer.pending_for_others,
                can_open_requests: viewer.can(Permission::RequestsOpen),
                needs_first_resource: has_no_resources && viewer.can(Permission::ResourcesManage),
            };
            let (me, moment) = (caller.member, Moment::load().await?);
            Ok::<_, AppError>(InboxPageData {
                query,
                results,
                discussions,
                bases,
                unknown,
                choices,
                me,
                context,
                moment,
            })
        },
        render_page,
    )
}

fn render_page(data: InboxPageData) -> impl IntoView {
    let InboxPageData { query, results, mut discussions, bases, unknown, choices, me, context, moment } = data;
    let tabs = InboxTab::ALL.into_iter().map(|view| {
        let tab = Tab::new(view.title(), query.tab_url(view), view == query.view);
        // A count must equal the tab's rows. The totals know no filters, and no finished requests.
        match view {
            _ if query.for_tab(view).has_filters() => tab,
            InboxTab::Waiting => tab.count(context.counts.waiting_for_me),
            InboxTab::Pending => tab.count(context.counts.pending),
            InboxTab::Mine | InboxTab::Decided => tab,
        }
    });
    let has_shortcuts = use_context::<Shortcuts>().unwrap_or_default() == Shortcuts::On;
    let actions = view! {
        {has_shortcuts.then(|| view! { <ListShortcuts /> })}
        {context.can_open_requests.then(|| view! {
            <LinkButton href="/requests/new" icon=Glyph::Plus class="inbox-new">{t!(inbox.new_request)}</LinkButton>
        })}
    };
    let is_folded = |request: &RequestWithContext| query.view == InboxTab::Waiting && request.superseded_by.is_some();
    let count = results.items.iter().filter(|request| !is_folded(request)).count();
    let paged = query.after.is_some() || results.next.is_some();
    let summary = t!(inbox.requests, count);
    let refresh_url = query.page_url(query.after.as_deref());
    let start = query.after.as_ref().map(|_| query.page_url(None));
    let next_url = results.next.as_deref().map(|next| query.page_url(Some(next)));
    let (_, to_start, to_next) = order_labels(query.order);
    // Row selection depends on the tab and not on the current rows, because live updates can add rows.
    let choose = query.view.is_pending();
    let list = if results.items.is_empty() {
        empty_inbox(&query, &context)
    } else {
        let (replaced, current): (Vec<_>, Vec<_>) = results.items.into_iter().partition(is_folded);
        let mut rows = |requests: Vec<RequestWithContext>| {
            let row = |request: RequestWithContext| {
                let href = query.request_url(request.id);
                let discussion = discussions.remove(&request.id).unwrap_or_default();
                let basis = bases.get(&request.id).copied();
                view! { <RequestRow request me moment discussion basis selectable=choose href /> }
            };
            requests.into_iter().map(row).collect_view()
        };
        let class = if choose { "rows rows-choose" } else { "rows" };
        let replaced = (!replaced.is_empty()).then(|| {
            let (summary, rows) = (t!(inbox.replaced_requests, count = replaced.len()), rows(replaced));
            view! { <div class="inbox-replaced"><Disclosure summary><ul class=class>{rows}</ul></Disclosure></div> }
        });
        view! { <ul class=class id="inbox">{rows(current)}</ul> {replaced} }.into_any()
    };
    let reloads_for = if query.view == InboxTab::Waiting { "needed" } else { "" };
    let title = t!(inbox.tab_title, tab = query.view.title());
    let (announcement, unfiltered_url) = (summary.clone(), query.unfiltered_url());
    let period = (query.view == InboxTab::Decided).then(|| period_and_export(&query, moment));
    let ignored = ignored_filters_notice(&query.warnings, query.page_url(None));
    let (form, filters) = filter_form(&query, choices, period);
    view! {
        <Title text=title />
        <div class="page page-inbox">
            <PageHeader title=t!(inbox.title) actions=actions.into_any() />
            <div id="inbox-tabs" data-live=""><Tabs label=t!(inbox.title) tabs=tabs.collect() /></div>
            <FilterForm parts="inbox-tabs inbox-found">{form}</FilterForm>
            <div id="inbox-found" class="stack" data-found=announcement>
                {ignored}
                {unknown_name_notices(unknown.0.iter().map(|error| &error.message))}
                <FilterChips filters clear=unfiltered_url />
                <div>
                    <p
                        class="live-more"
                        data-live-more=INBOX_LIST_ID
                        data-says-one=t!(inbox.arrived_one)
                        data-says-other=t!(inbox.arrived_other, count = "{count}")
                        hidden=true
                    >
                        <a class="btn btn-primary" href=refresh_url><Icon glyph=Glyph::RefreshCw /> <span data-number=""></span></a>
                    </p>
                    <Card flush=true><div id=INBOX_LIST_ID data-live-list=reloads_for>{list}</div></Card>
                    {choose.then(|| view! { <SelectionBar /> })}
                </div>
                {(count > 0 || paged).then(|| view! {
                    <Pagination newest=start older=next_url summary to_newest=to_start to_older=to_next />
                })}
            </div>
        </div>
    }
}

fn period_and_export(query: &InboxQuery, moment: Moment) -> AnyView {
    let period = period_menu(query.days, moment, |days| query.url_for_days(days));
    let href = query.export_url(moment.in_organization().zone);
    view! {
        {period}
        <span id="inbox-export" data-part=""><LinkButton href icon=Glyph::Download>{t!(inbox.export)}</LinkButton></span>
    }
    .into_any()
}
