//! The inbox, which lists pending, own and decided requests.

use std::collections::BTreeMap;

use governance::StateName;
use governance::ids::MemberId;
use governance::ids::RequestId;
use governance::reporting::evidence::ApprovalBasis;
use governance::wire::Page;
use governance::wire::requests::RequestWithContext;
use governance::{FieldErrors, Permission};
use leptos::prelude::*;
use leptos_meta::Title;
use service::page::PageRequest;
use service::{Caller, System, directory, policies, requests, service_accounts};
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
    Card, Choice, Disclosure, FilterChips, FilterForm, Glyph, LinkButton, PageHeader, Pagination, Tab, Tabs,
};
use crate::moment::Moment;
use crate::pages::filters::{ignored_filters_notice, period_menu, unknown_name_notices};
use crate::session::{system, viewer};
use crate::{AppError, page};

struct InboxPageData {
    query: InboxQuery,
    results: Page<RequestWithContext>,
    rows: RowFacts,
    /// The names in the filters that match nothing.
    unknown: FieldErrors,
    choices: InboxFilterChoices,
    context: InboxContext,
    moment: Moment,
}

/// What the rows show besides their requests.
struct RowFacts {
    /// The discussions of the pending requests.
    discussions: BTreeMap<RequestId, requests::Discussion>,
    bases: BTreeMap<RequestId, ApprovalBasis>,
    me: MemberId,
}

/// `/approvals`
#[component]
pub fn InboxPage() -> impl IntoView {
    page::load_in_frame(load_page(), render_page)
}

async fn load_page() -> Result<InboxPageData, AppError> {
    let query = InboxQuery::from_url();
    let system = system()?;
    let viewer = viewer().await?;
    let caller = &viewer.caller;

    let position = PageRequest { after: query.after.clone(), limit: None };
    let selected = query.to_service_query(viewer.moment.zone);
    let results = requests::list_with_context(&system, caller, &selected, &position).await?;
    let unknown = requests::unknown_names(&system, caller, &selected).await?;

    let (pending, decided): (Vec<_>, Vec<_>) =
        results.items.iter().partition(|request| request.state == StateName::Pending);
    let pending = Vec::from_iter(pending.iter().map(|request| request.id));
    let decided = Vec::from_iter(decided.iter().map(|request| request.id));
    let bases = requests::bases(&system, caller, &decided).await?;
    let discussions = requests::discussions(&system, caller, &pending).await?;

    let choices = load_filter_choices(&system, caller).await?;
    let has_no_resources = choices.projects.is_empty() && choices.clusters.is_empty();
    let context = InboxContext {
        counts: viewer.counts,
        pending_for_others: viewer.counts.others,
        can_open_requests: viewer.can(Permission::RequestsOpen),
        needs_first_resource: has_no_resources && viewer.can(Permission::ResourcesManage),
    };

    let moment = Moment::load().await?;
    let rows = RowFacts { discussions, bases, me: caller.member };
    Ok(InboxPageData { query, results, rows, unknown, choices, context, moment })
}

async fn load_filter_choices(system: &System, caller: &Caller) -> Result<InboxFilterChoices, AppError> {
    let policies = policies::names(system, caller).await?;
    Ok(InboxFilterChoices {
        projects: directory::projects::list(system, caller).await?,
        clusters: directory::clusters::list(system, caller).await?,
        policies: policies.into_iter().map(|policy| Choice::new(policy.id.to_string(), policy.name)).collect(),
        members: directory::members::list(system, caller, &Default::default(), &PageRequest::first()).await?.items,
        service_accounts: service_accounts::names(system, caller).await?,
    })
}

fn render_page(data: InboxPageData) -> impl IntoView {
    let InboxPageData { query, results, rows, unknown, choices, context, moment } = data;
    let title = t!(inbox.tab_title, tab = query.view.title());
    let actions = header_actions(&context);
    let tabs = tabs(&query, &context);

    let period = (query.view == InboxTab::Decided).then(|| period_and_export(&query, moment));
    let ignored = ignored_filters_notice(&query.warnings, query.page_url(None));
    let unfiltered_url = query.unfiltered_url();
    let (form, filters) = filter_form(&query, choices, period);

    let count = results.items.iter().filter(|request| !is_folded(&query, request)).count();
    let announcement = t!(inbox.requests, count);
    let is_selectable = query.view.is_pending();
    let pagination = pagination(&query, results.next.as_deref(), count);
    let list = match results.items.is_empty() {
        true => empty_inbox(&query, &context),
        false => request_list(&query, results.items, rows, moment),
    };

    view! {
        <Title text=title />
        <div class="page page-inbox">
            <PageHeader title=t!(inbox.title) actions />
            <div id="inbox-tabs" data-live=""><Tabs label=t!(inbox.title) tabs /></div>
            <FilterForm parts="inbox-tabs inbox-found">{form}</FilterForm>
            <div id="inbox-found" class="stack" data-live="" data-live-requests="" data-found=announcement>
                {ignored}
                {unknown_name_notices(unknown.0.iter().map(|error| &error.message))}
                <FilterChips filters clear=unfiltered_url />
                <div>
                    <Card flush=true><div id=INBOX_LIST_ID>{list}</div></Card>
                    {is_selectable.then(|| view! { <SelectionBar /> })}
                </div>
                {pagination}
            </div>
        </div>
    }
}

fn header_actions(context: &InboxContext) -> AnyView {
    let has_shortcuts = use_context::<Shortcuts>().unwrap_or_default() == Shortcuts::On;
    view! {
        {has_shortcuts.then(|| view! { <ListShortcuts /> })}
        {context.can_open_requests.then(|| view! {
            <LinkButton href="/requests/new" icon=Glyph::Plus class="inbox-new">{t!(inbox.new_request)}</LinkButton>
        })}
    }
    .into_any()
}

fn tabs(query: &InboxQuery, context: &InboxContext) -> Vec<Tab> {
    let tab = |view: InboxTab| {
        let tab = Tab::new(view.title(), query.tab_url(view), view == query.view);
        // A count must equal the tab's rows. The totals know no filters, and no finished requests.
        match view {
            _ if query.for_tab(view).has_filters() => tab,
            InboxTab::Waiting => tab.count(context.counts.waiting_for_me),
            InboxTab::Pending => tab.count(context.counts.pending),
            InboxTab::Mine | InboxTab::Decided => tab,
        }
    };
    InboxTab::ALL.into_iter().map(tab).collect()
}

/// Under "Needs you", superseded requests are out of the way.
fn is_folded(query: &InboxQuery, request: &RequestWithContext) -> bool {
    query.view == InboxTab::Waiting && request.superseded_by.is_some()
}

fn request_list(query: &InboxQuery, requests: Vec<RequestWithContext>, facts: RowFacts, moment: Moment) -> AnyView {
    let RowFacts { mut discussions, bases, me } = facts;
    let selectable = query.view.is_pending();
    let all_need_user = query.view == InboxTab::Waiting;
    let class = if selectable { "rows rows-choose" } else { "rows" };
    let mut rows = |requests: Vec<RequestWithContext>| {
        let row = |request: RequestWithContext| {
            let href = query.request_url(request.id);
            let discussion = discussions.remove(&request.id).unwrap_or_default();
            let basis = bases.get(&request.id).copied();
            view! { <RequestRow request me moment discussion basis selectable all_need_user href /> }
        };
        requests.into_iter().map(row).collect_view()
    };

    let (superseded, current): (Vec<_>, Vec<_>) = requests.into_iter().partition(|request| is_folded(query, request));
    let folded = (!superseded.is_empty()).then(|| {
        let summary = t!(inbox.replaced_requests, count = superseded.len());
        let rows = rows(superseded);
        view! { <div class="inbox-replaced"><Disclosure summary><ul class=class>{rows}</ul></Disclosure></div> }
    });
    view! { <ul class=class id="inbox">{rows(current)}</ul> {folded} }.into_any()
}

/// `next` is the cursor of the next page.
fn pagination(query: &InboxQuery, next: Option<&str>, count: usize) -> Option<AnyView> {
    let is_only_page = query.after.is_none() && next.is_none();
    if count == 0 && is_only_page {
        return None;
    }

    let summary = t!(inbox.requests, count);
    let start_url = query.after.is_some().then(|| query.page_url(None));
    let next_url = next.map(|next| query.page_url(Some(next)));
    let (_, to_start, to_next) = order_labels(query.order);
    Some(
        view! { <Pagination newest=start_url older=next_url summary to_newest=to_start to_older=to_next /> }.into_any(),
    )
}

fn period_and_export(query: &InboxQuery, moment: Moment) -> AnyView {
    let period = period_menu(query.days, moment, |days| query.url_for_days(days));
    let href = query.export_url(moment.zone);
    view! {
        {period}
        <span id="inbox-export" data-part=""><LinkButton href icon=Glyph::Download>{t!(inbox.export)}</LinkButton></span>
    }
    .into_any()
}
