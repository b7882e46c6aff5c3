//! The layout of all pages that require a login.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::break_glass::{SessionBar, SessionsLine};
use super::notifications::Bell;
use super::shell::{Flash, Frame, LiveFrom, Me, NavItem, OrganizationLink, Theme};
use crate::kit::{Glyph, Notice, Tone};
use crate::session::Viewer;
use crate::{form, manual, page};

/// Wraps a page in the navigation, organization switcher, user menu and flash message.
///
/// [`page::inside`] applies this layout to every page. The page sets its own `<Title>`.
#[component]
pub fn Inside(viewer: Viewer, children: Children) -> impl IntoView {
    let address = page::address();
    let path = address.split('?').next().unwrap_or_default().to_owned();
    let organizations = viewer.memberships.iter().map(|membership| OrganizationLink {
        id: membership.organization.id.to_string(),
        name: membership.organization.name.clone(),
        current: membership.organization.id == viewer.caller.organization,
    });
    let theme = use_context::<Theme>().unwrap_or_default();
    let flash = form::notice().map(|text| Flash::ok(text).about(form::notice_about()));
    let moment = viewer.moment;
    let alarm = viewer.alarm.clone().map(|fault| {
        view! {
            <Notice tone=Tone::Danger title=t!(frame.audit_broken_title, sequence = fault.sequence)>
                <p>{fault.says} ". " <a class="link" href="/audit">{t!(frame.audit_broken_link)}</a></p>
            </Notice>
        }
    });
    let running = viewer.running.clone();
    // Live updates replace the banners only when the key changes, so a button doesn't vanish during a click.
    let key = alarm_key(&viewer);
    let mine = running.mine.map(|session| view! { <SessionBar session moment /> });
    let others = (!running.others.is_empty()).then(|| view! { <SessionsLine sessions=running.others moment /> });
    // Render the container even when it's empty, because a session can start while the page is open.
    let bar = view! { <div class="alarm" id="alarm" data-live=key>{alarm} {mine} {others}</div> }.into_any();
    view! {
        <Frame
            items=areas(&viewer)
            help=manual::help(&path)
            path
            organizations=organizations.collect()
            bell=view! {
                <Bell
                    unread=viewer.unread + viewer.alerts
                    alerting=viewer.alerting.clone()
                    latest=viewer.latest.clone()
                    moment=viewer.moment
                />
            }
            .into_any()
            bar
            me=Me { name: viewer.caller.name.clone(), email: viewer.email.clone() }
            theme
            flash
            live=LiveFrom {
                since: viewer.sequence,
                me: viewer.caller.member,
                waiting: viewer.counts.waiting_for_me,
            }
            return_to=address
        >
            {children()}
        </Frame>
    }
}

/// Returns a key that identifies the audit fault and break-glass sessions shown above every page.
fn alarm_key(viewer: &Viewer) -> String {
    let fault = viewer.alarm.iter().map(|fault| format!("fault-{}", fault.sequence));
    let mine = viewer.running.mine.iter().map(|session| session.id.to_string());
    let others = viewer.running.others.iter().map(|session| session.id.to_string());
    fault.chain(mine).chain(others).collect::<Vec<_>>().join(" ")
}

/// Returns the navigation items that the user can access, most used first, because a phone can't show them all.
fn areas(viewer: &Viewer) -> Vec<NavItem> {
    let mut areas =
        vec![NavItem::new(t!(frame.approvals), "/approvals", Glyph::Inbox).waiting(viewer.counts.waiting_for_me)];
    if viewer.may(Permission::RequestsOpen) {
        areas.push(NavItem::new(t!(frame.new_request), "/requests/new", Glyph::Plus));
    }
    areas.push(NavItem::new(t!(frame.break_glass), "/break-glass", Glyph::Siren));
    areas.push(NavItem::new(t!(frame.policies), "/approval-policies", Glyph::ShieldCheck));
    if viewer.may(Permission::AuditRead) {
        areas.push(NavItem::new(t!(frame.audit), "/audit", Glyph::ScrollText));
        areas.push(NavItem::new(t!(frame.insights), "/insights", Glyph::ChartColumn));
    }
    areas.push(NavItem::new(t!(frame.settings), "/settings", Glyph::Settings));
    areas
}
