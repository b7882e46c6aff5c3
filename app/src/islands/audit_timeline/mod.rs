//! The audit log's timeline. New events arrive in place, older ones load on scrolling, a row loads its events when it
//! opens, and keys jump between break-glass sessions.
//!
//! Events are rendered on the server, because Markdown and time zones would make the wasm several times larger. So the
//! island fetches the same pages that its links open.

mod merge;
mod steps;

use std::time::Duration;

use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::wasm_bindgen::JsCast;
use leptos::wasm_bindgen::closure::Closure;
use leptos::web_sys::js_sys::Array;
use leptos::web_sys::{
    DomParser, Element, Headers, HtmlElement, IntersectionObserver, IntersectionObserverEntry,
    IntersectionObserverInit, RequestInit, SupportedType,
};
use leptos::{ev, html};
use words::view;

use super::dom::{self, attribute};
use super::hydrated;

/// The id of the element that holds the days, or the empty state.
pub const EVENT_LIST_ID: &str = "audit-events";
const OLDER_LINK_ID: &str = "audit-older";
const NEWEST_LINK_ID: &str = "audit-newest";
/// The shortest time between two fetches of new events, which limits the load that open pages put on a busy server.
const REFRESH_INTERVAL: Duration = Duration::from_secs(1);
const RETRY_DELAY: Duration = Duration::from_secs(10);
const STATUS_DURATION: Duration = Duration::from_secs(8);
/// The number of older pages that one key press searches for a session.
const MAX_PAGES_PER_JUMP: usize = 10;

#[derive(Clone, Copy)]
struct Timeline {
    root: NodeRef<html::Div>,
    older_link: NodeRef<html::A>,
    /// The URL of the next older page, if there is one.
    older: RwSignal<Option<String>>,
    count: RwSignal<usize>,
    status: RwSignal<Option<String>>,
    status_timer: StoredValue<Option<TimeoutHandle>>,
    is_loading: RwSignal<bool>,
    /// Whether more events arrived than one page holds, so that only a reload can show them.
    has_gap: RwSignal<bool>,
    has_news: StoredValue<bool>,
    is_refreshing: StoredValue<bool>,
    /// The number of older pages in which to look for the next session, while a jump is under way.
    pages_to_search: StoredValue<usize>,
    /// Only the browser creates the local value. The server would panic if another thread dropped it.
    observer: StoredValue<Option<StoredValue<IntersectionObserver, LocalStorage>>>,
}

/// The page of the log that the timeline starts with.
#[derive(Clone, Debug)]
pub struct TimelinePage {
    /// The number of displayed events.
    pub count: usize,
    /// The URL of the next older page.
    pub older: Option<String>,
    /// The URL of the newest page, if this is an older one. Only the newest page shows new events.
    pub newest: Option<String>,
    /// Whether the list is a text search, which reads one part of the log for each page.
    pub is_search: bool,
    pub has_shortcuts: bool,
}

impl TimelinePage {
    /// Reads the page back from what the server rendered.
    fn from_document() -> Self {
        let href = |id| document().get_element_by_id(id)?.get_attribute("href");
        let list = document().get_element_by_id(EVENT_LIST_ID);
        Self {
            count: list.map_or(0, |list| merge::event_numbers(&list).len()),
            older: href(OLDER_LINK_ID),
            newest: href(NEWEST_LINK_ID),
            is_search: dom::find::<Element>(".pagination[data-search]").is_some(),
            has_shortcuts: dom::find::<Element>(".timeline-keys").is_some(),
        }
    }
}

#[component]
pub fn AuditTimeline(
    page: TimelinePage,
    /// A card with the element [`EVENT_LIST_ID`].
    children: Children,
) -> impl IntoView {
    provide_context(page);
    view! { <LiveTimeline>{children()}</LiveTimeline> }
}

#[island]
fn LiveTimeline(children: Children) -> impl IntoView {
    let TimelinePage { count, older, newest, is_search, has_shortcuts } =
        use_context().unwrap_or_else(TimelinePage::from_document);
    let hydrated = hydrated();
    let (is_live, has_older) = (newest.is_none(), older.is_some());
    let timeline = Timeline {
        root: NodeRef::new(),
        older_link: NodeRef::new(),
        older: RwSignal::new(older),
        count: RwSignal::new(count),
        status: RwSignal::new(None),
        status_timer: StoredValue::new(None),
        is_loading: RwSignal::new(false),
        has_gap: RwSignal::new(false),
        has_news: StoredValue::new(false),
        is_refreshing: StoredValue::new(false),
        pages_to_search: StoredValue::new(0),
        observer: StoredValue::new(None),
    };
    timeline.root.on_load(move |root| {
        load_rows_as_they_open(&root);
        if is_live {
            timeline.follow_news(&root);
        }
        if has_shortcuts {
            dom::on_shortcut(&root, move |key| matches!(key, "j" | "k").then(|| timeline.jump(key == "j")).is_some());
        }
    });
    timeline.older_link.on_load(move |link| _ = timeline.load_when_near(&link));
    let summary = move || match (timeline.count.get(), is_search && timeline.older.with(Option::is_some)) {
        (count, true) => t!(audit.events_in_part, count),
        (count, false) => t!(audit.events, count),
    };
    let load_older = move |event: ev::MouseEvent| {
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            timeline.load_older();
        }
    };
    let keys = has_shortcuts.then(|| {
        view! {
            <p class="keys timeline-keys" data-hydrated=hydrated>
                {rich!(audit.session_keys, next = <kbd class="key">"j"</kbd>, previous = <kbd class="key">"k"</kbd>)}
            </p>
        }
    });
    view! {
        <div class="stack" node_ref=timeline.root data-hydrated=hydrated>
            <p class="live" role="status">{move || timeline.status.get()}</p>
            {keys}
            <p class="live-more" hidden=move || !timeline.has_gap.get()><a class="btn btn-primary" href="">{t!(audit.show_new)}</a></p>
            {children()}
            <nav class="pagination" data-search=is_search aria-label=t!(controls.pagination_label) aria-busy=move || timeline.is_loading.get().then_some("true")>
                <p>{summary}</p>
                <div class="actions">
                    {newest.map(|href| view! { <a id=NEWEST_LINK_ID class="btn btn-secondary btn-sm" href=href>{t!(controls.newest)}</a> })}
                    {has_older.then(|| view! {
                        <a
                            id=OLDER_LINK_ID
                            class="btn btn-secondary btn-sm"
                            href=move || timeline.older.get()
                            hidden=move || timeline.older.with(Option::is_none)
                            node_ref=timeline.older_link
                            on:click=load_older
                        >
                            {move || if timeline.is_loading.get() { t!(audit.loading_older) } else { t!(controls.older) }}
                        </a>
                    })}
                </div>
            </nav>
        </div>
    }
}

impl Timeline {
    /// Returns the list, unless a filter has replaced the island.
    fn list(self) -> Option<Element> {
        let root = self.root.get_untracked().filter(|root| root.is_connected())?;
        dom::find_in(&root, &format!("#{EVENT_LIST_ID}"))
    }

    /// Shows a toast for [`STATUS_DURATION`].
    fn announce(self, text: impl Into<String>) {
        self.status_timer.get_value().inspect(|timer| timer.clear());
        self.status.set(Some(text.into()));
        self.status_timer.set_value(set_timeout_with_handle(move || self.status.set(None), STATUS_DURATION).ok());
    }

    fn recount(self, list: &Element) {
        self.count.set(merge::event_numbers(list).len());
    }

    fn follow_news(self, root: &Element) {
        let on_news = move || {
            self.has_news.set_value(true);
            self.refresh();
        };
        dom::listen(root, ev::Custom::<ev::Event>::new("live-news"), move |_| on_news());
        dom::listen(root, ev::visibilitychange, move |_| self.refresh());
        // Events can happen before the wasm arrives.
        if dom::find::<Element>("#live[data-news]").is_some() {
            on_news();
        }
    }

    /// Fetches new events, if there are any and the page is visible.
    fn refresh(self) {
        let is_due = self.has_news.get_value() && !self.is_refreshing.get_value() && !self.has_gap.get_untracked();
        if !is_due || document().hidden() || self.list().is_none() {
            return;
        }
        self.has_news.set_value(false);
        self.is_refreshing.set_value(true);
        spawn_local(async move {
            let page = fetch_page(&location().href().unwrap_or_default()).await;
            let delay = if let (Some(page), Some(list)) = (page, self.list()) {
                self.add_newer(&list, &page);
                REFRESH_INTERVAL
            } else {
                self.has_news.set_value(true);
                RETRY_DELAY
            };
            let refresh_again = move || {
                self.is_refreshing.set_value(false);
                self.refresh();
            };
            set_timeout(refresh_again, delay);
        });
    }

    fn add_newer(self, list: &Element, page: &Element) {
        // A list that was empty has no link to older events, so it can't take a page that has one.
        let lacks_link = self.older_link.get_untracked().is_none() && older_url(page).is_some();
        let added = if lacks_link && self.count.get_untracked() == 0 { None } else { merge::prepend_newer(list, page) };
        match added {
            None => self.has_gap.set(true),
            Some(0) => {}
            Some(count) => self.announce(t!(audit.new_events, count)),
        }
        self.recount(list);
    }

    /// Loads the next older page whenever its link comes within a screen's height of the viewport.
    fn load_when_near(self, link: &Element) -> Option<()> {
        let on_change = Closure::<dyn Fn(Array)>::new(move |entries: Array| {
            if entries.at(-1).unchecked_into::<IntersectionObserverEntry>().is_intersecting() {
                self.load_older();
            }
        });
        let options = IntersectionObserverInit::new();
        options.set_root_margin("100% 0px");
        let observer =
            IntersectionObserver::new_with_options(on_change.into_js_value().unchecked_ref(), &options).ok()?;
        observer.observe(link);
        self.observer.set_value(Some(StoredValue::new_local(observer)));
        Some(())
    }

    fn load_older(self) {
        let link = self.older_link.get_untracked().filter(|_| self.older.with_untracked(Option::is_some));
        let Some(link) = link.filter(|_| !self.is_loading.get_untracked()) else { return };
        self.is_loading.set(true);
        spawn_local(async move {
            let page = fetch_page(&attribute(&link, "href")).await;
            self.is_loading.set(false);
            let (Some(page), Some(list)) = (page, self.list()) else {
                self.pages_to_search.set_value(0);
                return self.announce(t!(audit.older_failed));
            };
            let (before, older) = (self.count.get_untracked(), older_url(&page));
            let _ = link.set_attribute("href", older.as_deref().unwrap_or_default());
            self.older.set(older);
            merge::append_older(&list, &page);
            self.recount(&list);
            self.status.set(None);
            if self.pages_to_search.get_value() > 0 {
                self.search_older();
            } else if let Some(observer) = self.observer.get_value().filter(|_| self.count.get_untracked() > before) {
                // Go on if the link is still near. A search without results stops, or it would read the whole log.
                let observer = observer.get_value();
                observer.unobserve(&link);
                observer.observe(&link);
            }
        });
    }

    /// Moves the focus to the next or previous session.
    fn jump(self, to_older: bool) {
        self.status.set(None);
        if to_older {
            self.pages_to_search.set_value(MAX_PAGES_PER_JUMP + 1);
            self.search_older();
        } else if self.focus_session(false).is_none() {
            self.announce(t!(audit.no_newer_session));
        }
    }

    fn search_older(self) {
        let pages = self.pages_to_search.get_value() - 1;
        self.pages_to_search.set_value(0);
        if self.focus_session(true).is_some() {
            return;
        }
        if self.older.with_untracked(Option::is_none) {
            self.announce(t!(audit.no_older_session));
        } else if pages == 0 {
            self.announce(t!(audit.keep_looking, count = self.count.get_untracked()));
        } else {
            self.pages_to_search.set_value(pages);
            self.load_older();
        }
    }

    /// Focuses the nearest other session after or before the focus. Without a focus in the list, starts at the top of
    /// the viewport.
    fn focus_session(self, is_after: bool) -> Option<()> {
        let list = self.list()?;
        let focused = document().active_element().filter(|focused| list.contains(Some(focused)));
        let current = focused
            .as_ref()
            .and_then(|focused| dom::find_in::<Element>(&dom::closest(focused, ".hazard")?, merge::SESSION_LINK));
        let current = current.map(|link| attribute(&link, "href"));
        let top = |element: &Element| element.get_bounding_client_rect().top();
        let start = focused.as_ref().map_or(0.0, top);
        let links = dom::find_all_in::<HtmlElement>(&list, merge::SESSION_LINK).into_iter();
        // A session has a banner on each of its days.
        let mut others = links.filter(|link| link.get_attribute("href") != current);
        let next =
            if is_after { others.find(|link| top(link) > start) } else { others.rfind(|link| top(link) < start) }?;
        dom::focus(&next, false);
        next.scroll_into_view();
        Some(())
    }
}

fn load_rows_as_they_open(root: &Element) {
    // Keys click a summary, too.
    dom::listen(root, ev::click, |event| {
        let summary = dom::target(&event).and_then(|target| dom::closest(&target, ".event-steps > summary"));
        summary.and_then(|summary| steps::load(&summary.parent_element()?));
    });
    // A row can open before the wasm arrives.
    dom::find_all_in::<Element>(root, ".event-steps[open]").iter().for_each(|details| _ = steps::load(details));
}

/// Fetches an audit page, and returns its `<main>`.
async fn fetch_page(url: &str) -> Option<Element> {
    let (request, headers) = (RequestInit::new(), Headers::new().ok()?);
    headers.set("accept", "text/html").ok()?;
    // With this header, the server leaves a waiting flash message for the next page.
    headers.set("x-live", "true").ok()?;
    request.set_headers(&headers);
    let html = dom::fetch_text(url, &request).await?;
    let page = DomParser::new().ok()?.parse_from_string(&html, SupportedType::TextHtml).ok()?;
    // Someone else can have logged in meanwhile, also to another organization.
    let member = |live: Option<Element>| live?.get_attribute("data-me");
    let is_same_member = member(page.get_element_by_id("live")) == member(dom::find("#live"));
    page.query_selector("main").ok()?.filter(|_| is_same_member)
}

fn older_url(page: &Element) -> Option<String> {
    dom::find_in::<Element>(page, &format!("#{OLDER_LINK_ID}"))?.get_attribute("href")
}

#[cfg(all(test, feature = "ssr"))]
mod tests {
    use std::sync::Arc;

    use hydration_context::SsrSharedContext;

    use super::*;

    #[test]
    fn page_can_end_on_another_thread_than_it_began() {
        let owner = Owner::new_root(Some(Arc::new(SsrSharedContext::new_islands())));
        let page = TimelinePage { count: 0, older: None, newest: None, is_search: false, has_shortcuts: false };
        // The island's values live as long as its view.
        let _view = owner.with(|| view! { <AuditTimeline page>"Events"</AuditTimeline> });
        assert!(std::thread::spawn(move || owner.cleanup()).join().is_ok());
    }
}
