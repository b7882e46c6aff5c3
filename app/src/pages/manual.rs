//! `/docs`: the manual, for everyone who can reach the server.

use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::components::app_layout::AppLayout;
use crate::components::shell::{PublicFrame, Theme};
use crate::kit::{CopyScript, Crumb, Disclosure, EmptyState, Glyph, PageHeader, SearchInput};
use crate::manual::{self, DocPage, ManualSearchHit, search};
use crate::pages::problem::NotFound;
use crate::{page, session};

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// `/docs` lists every page with its summary. `/docs/search?q=…` lists the matching sections.
#[component]
pub fn ManualPage() -> impl IntoView {
    let query = page::query("q");
    with_frame(move || {
        let searched = query.clone().unwrap_or_default();
        let content = match query {
            Some(query) => view! { <Results query /> }.into_any(),
            None => view! { <Overview /> }.into_any(),
        };
        view! { <Manual searched>{content}</Manual> }.into_any()
    })
}

/// `/docs/{name}`: one page of the manual.
#[component]
pub fn ManualTextPage() -> impl IntoView {
    let name: Option<String> = page::param("name").ok();
    match name.and_then(|name| manual::page(&name)) {
        Some(page) => Either::Left(with_frame(move || {
            view! { <Manual open=page.address.as_str()><TextPage page /></Manual> }.into_any()
        })),
        None => Either::Right(view! { <NotFound /> }),
    }
}

/// Wraps `content` in the app frame, or in the public frame for someone who isn't logged in.
fn with_frame(content: impl FnOnce() -> AnyView + Send + 'static) -> impl IntoView {
    Suspend::new(async move {
        let viewer = session::viewer().await;
        let content = content();
        match viewer {
            Ok(viewer) => Either::Left(view! { <AppLayout viewer>{content}</AppLayout> }),
            Err(_) => {
                let theme = use_context::<Theme>().unwrap_or_default();
                Either::Right(view! { <PublicFrame theme return_to=page::current_url()>{content}</PublicFrame> })
            }
        }
    })
}

/// The manual's layout: search box, table of contents and page. Phones show the table of contents only on `/docs`.
#[component]
fn Manual(
    /// The path of the current page.
    #[prop(optional)]
    open: &'static str,
    /// The text in the search box.
    #[prop(optional)]
    searched: String,
    children: Children,
) -> impl IntoView {
    let groups = groups().enumerate().map(|(position, (group, pages))| {
        let is_unfolded = position == 0 || pages.iter().any(|page| page.address == open);
        let links = pages.iter().map(|page| {
            let current = (page.address == open).then_some("page");
            view! { <li><a href=page.address.as_str() aria-current=current>{page.title}</a></li> }
        });
        let links = links.collect_view();
        view! { <li><Disclosure summary=group open=is_unfolded><ul>{links}</ul></Disclosure></li> }
    });
    view! {
        <div class="page manual">
            <nav class="manual-contents" aria-label=t!(manual.title)>
                <ul>{groups.collect_view()}</ul>
            </nav>
            <div class="stack">
                <form method="get" action="/docs/search" role="search">
                    <SearchInput label=t!(manual.search) value=searched />
                </form>
                {children()}
            </div>
        </div>
    }
}

/// Returns the groups of the table of contents, each with its pages.
fn groups() -> impl Iterator<Item = (&'static str, &'static [DocPage])> {
    let groups = manual::pages().chunk_by(|one, next| one.group == next.group);
    groups.filter_map(|pages| Some((pages.first()?.group, pages)))
}

fn breadcrumbs() -> Vec<Crumb> {
    vec![Crumb::new(t!(manual.title), "/docs")]
}

#[component]
fn Overview() -> impl IntoView {
    let groups = groups().map(|(group, pages)| {
        let pages = pages.iter().map(|page| {
            view! {
                <li>
                    <a class="link" href=page.address.as_str()>{page.title}</a>
                    <p>{page.summary.as_str()}</p>
                </li>
            }
        });
        view! {
            <section class="section">
                <h2>{group}</h2>
                <ul class="manual-list">{pages.collect_view()}</ul>
            </section>
        }
    });
    view! {
        <Title text=t!(manual.title) />
        <PageHeader title=t!(manual.title) description=t!(manual.version, version = VERSION) />
        {groups.collect_view()}
    }
}

#[component]
fn TextPage(page: &'static DocPage) -> impl IntoView {
    let parts: Vec<_> = page.sections.iter().filter(|section| section.level == 2).collect();
    let parts = (parts.len() > 1).then(|| {
        let links = parts.into_iter().map(|part| {
            view! { <li><a class="link" href=format!("#{}", part.anchor)>{part.heading.as_str()}</a></li> }
        });
        view! { <nav class="manual-parts" aria-label=t!(manual.on_this_page)><ul>{links.collect_view()}</ul></nav> }
    });
    let html = session::system().map_or_else(|_| page.html.clone(), |system| page.html_for_server(system.base_url()));
    let anchor = page.sections.first().map(|section| section.anchor.as_str());
    view! {
        <Title text=page.heading() />
        <div id=anchor>
            <PageHeader title=page.heading() breadcrumb=breadcrumbs() />
        </div>
        {parts}
        // All copy buttons in the article share these labels.
        <article
            class="manual-text"
            data-says-copied=t!(controls.copied)
            data-says-copied-status=t!(controls.copied_status)
            data-says-not-copied=t!(controls.not_copied)
            data-says-not-copied-status=t!(controls.not_copied_status)
            inner_html=html
        ></article>
        <CopyScript />
    }
}

#[component]
fn Results(query: String) -> impl IntoView {
    let matches = search(manual::pages(), &query);
    let title = match matches.len() {
        0 => t!(manual.no_results, query),
        count => t!(manual.results, count, query),
    };
    let list = if matches.is_empty() {
        view! { <EmptyState icon=Glyph::Search title=t!(manual.no_results_hint) /> }.into_any()
    } else {
        view! { <ol class="manual-list">{matches.into_iter().map(search_result).collect_view()}</ol> }.into_any()
    };
    view! {
        <Title text=title.clone() />
        <PageHeader title breadcrumb=breadcrumbs() />
        {list}
    }
}

fn search_result(ManualSearchHit { page, section, excerpt }: ManualSearchHit<'static>) -> impl IntoView {
    let title = page.title_of(section);
    view! {
        <li>
            <a class="link" href=format!("{}#{}", page.address, section.anchor)>{title}</a>
            <p inner_html=excerpt></p>
        </li>
    }
}
