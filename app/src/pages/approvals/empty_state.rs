//! The inbox's empty states.

use leptos::prelude::*;
use service::requests::InboxCounts;
use words::view;

use super::filters::{InboxQuery, InboxTab};
use crate::kit::{EmptyState, Glyph, LinkButton};

/// The user's counts and permissions, which decide the empty state to show.
pub struct InboxContext {
    pub counts: InboxCounts,
    pub pending_for_others: u64,
    pub can_open_requests: bool,
    /// Whether the organization has no projects or clusters yet, and the user can add them.
    pub needs_first_resource: bool,
}

/// Explains why the list is empty and offers a next step.
pub fn empty_inbox(query: &InboxQuery, context: &InboxContext) -> AnyView {
    if query.after.is_some() {
        let start = query.page_url(None);
        return view! {
            <EmptyState icon=Glyph::History title=t!(inbox.end_title) text=t!(inbox.end_text)>
                <LinkButton href=start>{t!(inbox.back_to_start)}</LinkButton>
            </EmptyState>
        }
        .into_any();
    }
    if query.has_filters() {
        let unfiltered_url = query.unfiltered_url();
        let search_all = (query.view == InboxTab::Waiting).then(|| query.tab_url(InboxTab::Pending));
        let search_all = search_all.map(|href| view! { <LinkButton href>{t!(inbox.search_all_pending)}</LinkButton> });
        return view! {
            <EmptyState icon=Glyph::Search title=t!(inbox.no_matches_title) text=t!(inbox.no_matches_text)>
                {search_all}
                <LinkButton href=unfiltered_url>{t!(inbox.clear_filters)}</LinkButton>
            </EmptyState>
        }
        .into_any();
    }
    let (icon, title, text, steps) = empty_tab_content(query, context);
    let steps: Vec<_> =
        steps.into_iter().map(|(href, label)| view! { <LinkButton href>{label}</LinkButton> }).collect();
    view! { <EmptyState icon title text>{steps}</EmptyState> }.into_any()
}

/// The icon, title, text and links (URL and label) of an empty state.
type EmptyStateContent = (Glyph, &'static str, String, Vec<(String, &'static str)>);

fn empty_tab_content(query: &InboxQuery, context: &InboxContext) -> EmptyStateContent {
    let InboxContext { pending_for_others, can_open_requests: may_open, needs_first_resource: beginning, .. } = context;
    let policies = ("/approval-policies".to_owned(), t!(inbox.policies));
    let new_request_link = may_open.then(|| ("/requests/new".to_owned(), t!(inbox.new_request)));
    match query.view {
        InboxTab::Waiting if *beginning => (
            Glyph::ShieldCheck,
            t!(inbox.first_policy_title),
            t!(inbox.first_policy_text).to_owned(),
            vec![("/settings/projects/new".to_owned(), t!(inbox.add_project))],
        ),
        InboxTab::Waiting => {
            let text = match *pending_for_others {
                0 => t!(inbox.nothing_pending).to_owned(),
                count => t!(inbox.waiting_for_others, count),
            };
            let steps = (*pending_for_others > 0).then(|| (query.tab_url(InboxTab::Pending), t!(inbox.view_pending)));
            (Glyph::CheckCheck, t!(inbox.up_to_date_title), text, steps.into_iter().collect())
        }
        InboxTab::Pending => {
            (Glyph::Inbox, t!(inbox.no_pending_title), t!(inbox.no_pending_text).to_owned(), vec![policies])
        }
        InboxTab::Mine => (
            Glyph::User,
            t!(inbox.none_mine_title),
            t!(inbox.none_mine_text).to_owned(),
            new_request_link.into_iter().collect(),
        ),
        InboxTab::Decided => {
            (Glyph::History, t!(inbox.none_decided_title), t!(inbox.none_decided_text).to_owned(), Vec::new())
        }
    }
}
