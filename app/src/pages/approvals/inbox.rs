//! The inbox, which lists pending, own and decided requests.

use governance::Permission;
use governance::ids::MemberId;
use governance::wire::Page;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::page::Seek;
use service::{directory, policies, requests, service_accounts};
use words::view;

use super::filter_form::{Choices, filter_form, order_words};
use super::filters::{View, Wanted};
use super::nothing::{Reader, nothing};
use crate::components::requests::keys::Keys;
use crate::components::requests::row::RequestRow;
use crate::components::requests::selection::Selection;
use crate::components::shell::Shortcuts;
use crate::kit::{
    Card, Choice, FilterChips, FilterForm, Glyph, Icon, LinkButton, PageHeader, Pagination, Tab, Tabs, Variant,
};
use crate::moment::Moment;
use crate::session::{system, viewer};
use crate::{Refused, page};

struct Inbox {
    wanted: Wanted,
    found: Page<RequestView>,
    choices: Choices,
    me: MemberId,
    reader: Reader,
    moment: Moment,
}

/// The element ID of the list, for keyboard navigation and row selection.
const LIST: &str = "inbox";

/// The element ID of the list's container. `public/live.js` uses it to update the rows in place.
const LIVE: &str = "inbox-list";

/// `/approvals`
#[component]
pub fn InboxPage() -> impl IntoView {
    page::inside(
        async {
            let wanted = Wanted::read();
            let (system, viewer) = (system()?, viewer().await?);
            let caller = &viewer.caller;
            let seek = Seek { after: wanted.after.clone(), limit: None };
            let found = requests::list(&system, caller, &wanted.filter(), &seek).await?;
            let every = Seek::first();
            let policies = policies::names(&system, caller).await?.into_iter();
            let choices = Choices {
                projects: directory::projects::list(&system, caller).await?,
                clusters: directory::clusters::list(&system, caller).await?.into_iter().map(|one| one.slug).collect(),
                policies: policies.map(|policy| Choice::new(policy.id.to_string(), policy.name)).collect(),
                members: directory::members::list(&system, caller, None, &every).await?.items,
                service_accounts: service_accounts::names(&system, caller).await?,
            };
            let empty = choices.projects.is_empty() && choices.clusters.is_empty();
            let reader = Reader {
                counts: viewer.counts,
                may_open: viewer.may(Permission::RequestsOpen),
                beginning: empty && viewer.may(Permission::ResourcesManage),
            };
            let (me, moment) = (caller.member, Moment::load().await?);
            Ok::<_, Refused>(Inbox { wanted, found, choices, me, reader, moment })
        },
        inbox,
    )
}

fn inbox(data: Inbox) -> impl IntoView {
    let Inbox { wanted, found, choices, me, reader, moment } = data;
    let tabs = View::ALL.into_iter().filter(|view| view.has_tab(wanted.view)).map(|view| {
        let tab = Tab::new(view.title(), wanted.tab(view), view == wanted.view);
        match view {
            View::Waiting => tab.count(reader.counts.waiting_for_me),
            View::Others => tab.count(reader.counts.pending.saturating_sub(reader.counts.waiting_for_me)),
            View::Pending => tab.count(reader.counts.pending),
            View::Mine => tab.count(reader.counts.mine),
            View::Decided => tab,
        }
    });
    let keys = use_context::<Shortcuts>().unwrap_or_default() == Shortcuts::On;
    let actions = view! {
        {keys.then(|| view! { <Keys list=LIST /> })}
        {reader.may_open.then(|| view! {
            <LinkButton href="/requests/new" variant=Variant::Primary icon=Glyph::Plus>{t!(inbox.new_request)}</LinkButton>
        })}
    };
    let count = found.items.len();
    let paged = wanted.after.is_some() || found.next.is_some();
    let summary = t!(inbox.requests, count);
    let fresh = wanted.at(wanted.after.as_deref());
    let start = wanted.after.as_ref().map(|_| wanted.at(None));
    let further = found.next.as_deref().map(|next| wanted.at(Some(next)));
    let (_, to_start, to_further) = order_words(wanted.order);
    // Row selection depends on the tab and not on the current rows, because live updates can add rows.
    let choose = matches!(wanted.view, View::Waiting | View::Others | View::Pending);
    let list = if found.items.is_empty() {
        nothing(&wanted, &reader)
    } else {
        let needed = wanted.view == View::Waiting;
        let rows = found.items.into_iter().map(|request| {
            let href = wanted.request(request.id);
            view! { <RequestRow request me moment choose needed href /> }
        });
        let class = if choose { "rows rows-choose" } else { "rows" };
        view! { <ul class=class id=LIST>{rows.collect_view()}</ul> }.into_any()
    };
    let reloads_for = if wanted.view == View::Waiting { "needed" } else { "" };
    let title = t!(inbox.tab_title, tab = wanted.view.title());
    let (says, whole) = (summary.clone(), wanted.whole());
    let (form, filters) = filter_form(&wanted, choices);
    view! {
        <Title text=title />
        <div class="page">
            <PageHeader title=t!(inbox.title) actions=actions.into_any() />
            <div id="inbox-tabs" data-live=""><Tabs label=t!(inbox.title) tabs=tabs.collect() /></div>
            <FilterForm parts="inbox-tabs inbox-found">{form}</FilterForm>
            <div id="inbox-found" class="stack" data-found=says>
                <FilterChips filters clear=whole />
                <div>
                    <p
                        class="live-more"
                        data-live-more=LIVE
                        data-says-one=t!(inbox.arrived_one)
                        data-says-other=t!(inbox.arrived_other, count = "{count}")
                        hidden=true
                    >
                        <a class="btn btn-primary" href=fresh><Icon glyph=Glyph::RefreshCw /> <span data-number=""></span></a>
                    </p>
                    <Card flush=true><div id=LIVE data-live-list=reloads_for>{list}</div></Card>
                    {choose.then(|| view! { <Selection list=LIST /> })}
                </div>
                {(count > 0 || paged).then(|| view! {
                    <Pagination newest=start older=further summary to_newest=to_start to_older=to_further />
                })}
            </div>
        </div>
    }
}
