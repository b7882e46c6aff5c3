//! The inbox's empty states.

use leptos::prelude::*;
use service::requests::Counts;
use words::view;

use super::filters::{View, Wanted};
use crate::kit::{EmptyState, Glyph, LinkButton};

/// The user's counts and permissions, which decide the empty state to show.
pub struct Reader {
    pub counts: Counts,
    pub may_open: bool,
    /// Whether the organization has no projects or clusters yet, and the user can add them.
    pub beginning: bool,
}

/// Explains why the list is empty and offers a next step.
pub fn nothing(wanted: &Wanted, reader: &Reader) -> AnyView {
    if wanted.after.is_some() {
        let start = wanted.at(None);
        return view! {
            <EmptyState icon=Glyph::History title=t!(inbox.end_title) text=t!(inbox.end_text)>
                <LinkButton href=start>{t!(inbox.back_to_start)}</LinkButton>
            </EmptyState>
        }
        .into_any();
    }
    if wanted.narrowed() {
        let whole = wanted.whole();
        let elsewhere = (wanted.view == View::Waiting).then(|| wanted.tab(View::Pending));
        let elsewhere = elsewhere.map(|href| view! { <LinkButton href>{t!(inbox.search_all_pending)}</LinkButton> });
        return view! {
            <EmptyState icon=Glyph::Search title=t!(inbox.no_matches_title) text=t!(inbox.no_matches_text)>
                {elsewhere}
                <LinkButton href=whole>{t!(inbox.clear_filters)}</LinkButton>
            </EmptyState>
        }
        .into_any();
    }
    let (icon, title, text, steps) = said(wanted, reader);
    let steps: Vec<_> =
        steps.into_iter().map(|(href, label)| view! { <LinkButton href>{label}</LinkButton> }).collect();
    view! { <EmptyState icon title text>{steps}</EmptyState> }.into_any()
}

/// The icon, title, text and links (URL and label) of an empty state.
type Said = (Glyph, &'static str, String, Vec<(String, &'static str)>);

fn said(wanted: &Wanted, reader: &Reader) -> Said {
    let Reader { counts, may_open, beginning } = reader;
    let policies = ("/approval-policies".to_owned(), t!(inbox.policies));
    let ask = may_open.then(|| ("/requests/new".to_owned(), t!(inbox.new_request)));
    match wanted.view {
        View::Waiting if *beginning => (
            Glyph::ShieldCheck,
            t!(inbox.first_policy_title),
            t!(inbox.first_policy_text).to_owned(),
            vec![("/settings/projects/new".to_owned(), t!(inbox.add_project))],
        ),
        View::Waiting => {
            let text = match counts.pending {
                0 => t!(inbox.nothing_pending).to_owned(),
                count => t!(inbox.waiting_for_others, count),
            };
            let steps = (counts.pending > 0).then(|| (wanted.tab(View::Others), t!(inbox.view_others)));
            (Glyph::CheckCheck, t!(inbox.up_to_date_title), text, steps.into_iter().collect())
        }
        View::Others | View::Pending => (
            Glyph::Inbox,
            if wanted.view == View::Others { t!(inbox.no_others_title) } else { t!(inbox.no_pending_title) },
            t!(inbox.no_pending_text).to_owned(),
            vec![policies],
        ),
        View::Mine => {
            (Glyph::User, t!(inbox.none_mine_title), t!(inbox.none_mine_text).to_owned(), ask.into_iter().collect())
        }
        View::Decided => {
            (Glyph::History, t!(inbox.none_decided_title), t!(inbox.none_decided_text).to_owned(), Vec::new())
        }
    }
}
