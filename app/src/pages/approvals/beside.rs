//! The sidebar list on the request page, which lets reviewers move on without returning to the inbox.

use governance::Action;
use governance::ids::RequestId;
use leptos::prelude::*;
use service::page::Seek;
use service::requests::{self, Line};
use service::{Caller, Error, System};
use words::view;

use super::filters::{View, Wanted};
use crate::Refused;
use crate::components::plain_text::one_line;
use crate::components::requests::marks::action_glyph;
use crate::components::requests::visible::visible;
use crate::kit::{Glyph, Icon, Script, classes};

/// The number of rows shown above the current one if the list can't be scrolled to it.
const BEFORE: usize = 2;

/// The list's element ID. `public/live.js` uses it to update the rows in place.
const LIVE: &str = "beside-list";

/// The inbox list from which a request was opened, according to the URL. Defaults to the requests that await the user's
/// review.
#[derive(Clone, Debug)]
pub struct Beside {
    pub list: Wanted,
    lines: Vec<Line>,
}

impl Beside {
    /// Loads the list for the current URL. Invalid filters result in an empty list.
    pub async fn read(system: &System, caller: &Caller) -> Result<Self, Refused> {
        let list = Wanted::read();
        // Use the inbox's page size, so that the list includes the current request.
        let seek = Seek { after: list.after.clone(), limit: None };
        let lines = match requests::lines(system, caller, &list.filter(), &seek).await {
            Ok(found) => found.items,
            Err(Error::Invalid(_)) => Vec::new(),
            Err(error) => return Err(error.into()),
        };
        Ok(Self { list, lines })
    }

    /// Returns the number of the next request to review, wrapping around to the first. Only the list of requests that
    /// await the user's review has one.
    pub fn next(&self, current: RequestId) -> Option<u64> {
        let place = self.lines.iter().position(|line| line.id == current);
        let after = place.and_then(|place| self.lines.get(place + 1));
        let next = after.or(self.lines.first()).filter(|line| line.id != current);
        next.filter(|_| self.list.view == View::Waiting).map(|line| line.number)
    }

    /// Renders the list with the current request highlighted. Returns `None` if it has no other request.
    pub fn view(self, current: RequestId) -> Option<AnyView> {
        let Self { list, lines } = self;
        if lines.iter().all(|line| line.id == current) {
            return None;
        }
        let whole = list.at(list.after.as_deref());
        let others = (list.view == View::Waiting).then(|| {
            let href = list.tab(View::Others);
            view! { <a class="beside-more" href=href>{View::Others.title()} <Icon glyph=Glyph::ChevronRight /></a> }
        });
        let reloads_for = if list.view == View::Waiting { "needed" } else { "" };
        let place = lines.iter().position(|line| line.id == current).unwrap_or_default();
        let rows = lines.into_iter().enumerate().map(|(at, line)| row(line, &list, current, at + BEFORE < place));
        let rows: Vec<_> = rows.collect();
        Some(
            view! {
                <current-line>
                    <nav class="beside" aria-label=t!(inbox.beside_label)>
                        <a class="beside-title" href=whole><Icon glyph=Glyph::ChevronLeft /> {list.view.title()}</a>
                        <div id=LIVE data-live-list=reloads_for><ul class="rows">{rows}</ul></div>
                        {others}
                    </nav>
                </current-line>
                <Script name="current-line.js" text=include_str!("../../../../public/current-line.js") />
            }
            .into_any(),
        )
    }
}

/// Renders a row. `is_far_above` marks rows that are more than [`ROWS_BEFORE_CURRENT`] rows above the current one.
fn row(line: Line, list: &Wanted, current: RequestId, passed: bool) -> AnyView {
    let emergency = line.bypassed || line.action == Action::BreakGlassInitiate;
    let what = format!("{} {}", line.verb, visible(&line.target).0);
    let reason = one_line(&line.reason);
    let (title, what) = if reason.is_empty() { (what, None) } else { (reason, Some(what)) };
    let is_current = (line.id == current).then_some("page");
    let class = classes(&["row", if emergency { "row-hazard" } else { "" }, if passed { "beside-passed" } else { "" }]);
    view! {
        <li class=class id=format!("request-{}", line.id)>
            <Icon glyph=action_glyph(line.action) />
            <div class="row-main">
                <p class="row-title">
                    <a href=list.request(line.id) aria-current=is_current><span class="row-reason" dir="auto">{title}</span></a>
                </p>
                <p class="row-meta">
                    {what.map(|what| view! { <span>{what}</span> })}
                    <span><bdi>{visible(&line.requester).0}</bdi></span>
                </p>
                <p class="row-meta" data-live-gone=""></p>
            </div>
        </li>
    }
    .into_any()
}
