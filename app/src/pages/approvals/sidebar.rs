//! The sidebar list on the request page, which lets reviewers move on without returning to the inbox.

use governance::Action;
use governance::ids::RequestId;
use governance::wire::requests::{RequestView, RequestWithContext};
use leptos::prelude::*;
use service::page::PageRequest;
use service::requests;
use service::{Caller, Error, System};
use words::view;

use super::filters::{InboxQuery, InboxTab};
use crate::components::plain_text::one_line;
use crate::components::requests::badges::{action_glyph, headline};
use crate::components::shell::Shortcuts;
use crate::islands::BESIDE_LIST_ID;
use crate::islands::list_keys::NeighbourKeys;
use crate::kit::{Disclosure, Glyph, Icon, Script, classes};
use crate::moment::Moment;
use crate::{AppError, page};

/// The number of rows that stay visible above the current one if no script scrolls the list to it.
const ROWS_BEFORE_CURRENT: usize = 2;

/// The inbox list from which a request was opened, according to the URL. Defaults to the requests that await the user's
/// review.
#[derive(Clone, Debug)]
pub struct InboxSidebar {
    pub list: InboxQuery,
    lines: Vec<RequestWithContext>,
    is_from_inbox: bool,
}

impl InboxSidebar {
    /// Loads the list for the current URL. Invalid filters result in an empty list.
    pub async fn load(system: &System, caller: &Caller) -> Result<Self, AppError> {
        let list = InboxQuery::from_url();
        // Use the inbox's page size, so that the list includes the current request.
        let seek = PageRequest { after: list.after.clone(), limit: None };
        let query = list.to_service_query(Moment::load().await?.zone);
        let mut lines = match requests::list_with_context(system, caller, &query, &seek).await {
            Ok(found) => found.items,
            Err(Error::Invalid(_)) => Vec::new(),
            Err(error) => return Err(error.into()),
        };
        if list.view == InboxTab::Waiting {
            // As in the inbox, replaced requests come last.
            lines.sort_by_key(|request| request.superseded_by.is_some());
        }
        Ok(Self { list, lines, is_from_inbox: page::query("view").is_some() })
    }

    /// Returns the query parameters that keep this list. There are none unless the user came from the inbox.
    pub fn params(&self) -> Vec<(String, String)> {
        let params = if self.is_from_inbox { self.list.sidebar_params() } else { Vec::new() };
        params.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
    }

    /// Returns the number of the next request to review, wrapping around to the first. Only the list of requests that
    /// await the user's review has one.
    pub fn next_request_number(&self, current: RequestId) -> Option<u64> {
        let index = self.lines.iter().position(|line| line.id == current);
        let after = index.and_then(|index| self.lines.get(index + 1));
        let next = after.or(self.lines.first()).filter(|line| line.id != current);
        next.filter(|_| self.list.view == InboxTab::Waiting).map(|line| line.number)
    }

    /// Renders the list with the current request highlighted. Returns `None` if it has no other request, or if the
    /// current one is finished and doesn't belong to it.
    pub fn view(self, request: &RequestView) -> Option<AnyView> {
        let Self { list, lines, .. } = self;
        let current = request.id;
        let is_unrelated = request.state.is_final() && lines.iter().all(|line| line.id != current);
        if is_unrelated || lines.iter().all(|line| line.id == current) {
            return None;
        }
        let inbox_url = list.page_url(list.after.as_deref());
        let others = (list.view == InboxTab::Waiting).then(|| {
            let href = list.tab_url(InboxTab::Pending);
            view! { <a class="beside-more" href=href>{InboxTab::Pending.title()} <Icon glyph=Glyph::ChevronRight /></a> }
        });
        let has_shortcuts = use_context::<Shortcuts>().unwrap_or_default() == Shortcuts::On;
        let current_index = lines.iter().position(|line| line.id == current).unwrap_or_default();
        let is_folded = |line: &&RequestWithContext| list.view == InboxTab::Waiting && line.superseded_by.is_some();
        let unfolded = lines.len() - lines.iter().filter(is_folded).count();
        let rows = lines
            .iter()
            .enumerate()
            .map(|(at, line)| row(line, &list, current, at + ROWS_BEFORE_CURRENT < current_index));
        let mut rows: Vec<_> = rows.collect();
        let folded = rows.split_off(unfolded);
        let folded = (!folded.is_empty()).then(|| {
            let summary = t!(inbox.replaced_requests, count = folded.len());
            let open = current_index >= unfolded;
            view! { <Disclosure summary open class="px-2"><ul class="rows -mx-2">{folded}</ul></Disclosure> }
        });
        Some(
            view! {
                <current-line>
                    <nav class="beside" aria-label=t!(inbox.beside_label)>
                        <a class="beside-title" href=inbox_url><Icon glyph=Glyph::ChevronLeft /> {list.view.title()}</a>
                        <div id=BESIDE_LIST_ID data-live-requests=""><ul class="rows">{rows}</ul> {folded}</div>
                        {others}
                    </nav>
                </current-line>
                {has_shortcuts.then(|| view! { <NeighbourKeys /> })}
                <Script name="current-line.js" text=include_str!("../../../../public/current-line.js") />
            }
            .into_any(),
        )
    }
}

/// Renders a row. `is_far_above` marks rows that are more than [`ROWS_BEFORE_CURRENT`] rows above the current one.
fn row(line: &RequestView, list: &InboxQuery, current: RequestId, is_far_above: bool) -> AnyView {
    let emergency = line.bypass.is_some() || line.action == Action::BreakGlassInitiate;
    let action_summary = headline(line);
    let reason = one_line(&line.reason);
    let (title, action_summary) =
        if reason.is_empty() { (action_summary, None) } else { (reason, Some(action_summary)) };
    let is_current = (line.id == current).then_some("page");
    let class =
        classes(&["row", if emergency { "row-hazard" } else { "" }, if is_far_above { "beside-passed" } else { "" }]);
    view! {
        <li class=class id=format!("request-{}", line.id)>
            <Icon glyph=action_glyph(line.action) />
            <div class="row-main">
                <p class="row-title">
                    <a href=list.request_url(line.id) aria-current=is_current><span class="row-reason" dir="auto">{title}</span></a>
                </p>
                {action_summary.map(|text| view! { <p class="beside-place">{text}</p> })}
            </div>
        </li>
    }
    .into_any()
}
