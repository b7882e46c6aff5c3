//! The layout of all pages that require a login.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::break_glass::{OtherSessionsLine, SessionBar};
use super::notifications::Bell;
use super::shell::{Flash, Frame, LiveUpdateState, MenuUser, NavItem, OrganizationLink, Theme};
use crate::kit::{Glyph, Notice, Tone};
use crate::onboarding::StepLink;
use crate::session::Viewer;
use crate::{form, manual, page};

/// Wraps a page in the navigation, organization switcher, user menu and flash message.
///
/// [`page::load_in_frame`] applies this layout to every page. The page sets its own `<Title>`.
#[component]
pub fn AppLayout(
    viewer: Viewer,
    /// The next setup step, which the flash message links to.
    #[prop(optional_no_strip)]
    next_step: Option<StepLink>,
    children: Children,
) -> impl IntoView {
    let address = page::current_url();
    let path = address.split('?').next().unwrap_or_default().to_owned();
    let organizations = viewer.memberships.iter().map(|membership| OrganizationLink {
        id: membership.organization.id.to_string(),
        name: membership.organization.name.clone(),
        current: membership.organization.id == viewer.caller.organization,
    });
    let theme = use_context::<Theme>().unwrap_or_default();
    let flash = form::notice().map(|text| Flash { next_step, ..Flash::ok(text).with_link(form::notice_link()) });
    let moment = viewer.moment;
    let alarm = viewer.audit_fault.clone().map(|fault| {
        view! {
            <Notice tone=Tone::Danger title=t!(frame.audit_broken_title, sequence = fault.sequence)>
                <p>{fault.description} ". " <a class="link" href="/audit">{t!(frame.audit_broken_link)}</a></p>
            </Notice>
        }
    });
    let restore = (viewer.must_check_restore && path != "/approvals/restore").then(|| {
        view! {
            <Notice tone=Tone::Warn title=t!(restore.banner_title)>
                <p>{t!(restore.banner_text)} " " <a class="link" href="/approvals/restore">{t!(restore.banner_link)}</a></p>
            </Notice>
        }
    });
    let running = viewer.active_break_glass.clone();
    // Live updates replace the banners only when the key changes, so a button doesn't vanish during a click.
    let key = banner_key(&viewer);
    let own_session_bar = running.mine.map(|session| view! { <SessionBar session moment /> });
    let others = (!running.others.is_empty()).then(|| view! { <OtherSessionsLine sessions=running.others moment /> });
    // Render the container even when it's empty, because a session can start while the page is open.
    let bar = view! { <div class="alarm" id="alarm" data-live=key>{alarm} {restore} {own_session_bar} {others}</div> }
        .into_any();
    view! {
        <Frame
            items=nav_items(&viewer)
            help=manual::help_url(&path)
            path
            organizations=organizations.collect()
            bell=view! {
                <Bell
                    unread=viewer.unread_notifications + viewer.unread_alerts
                    unread_alerts=viewer.latest_alerts.clone()
                    latest=viewer.latest_notifications.clone()
                    moment=viewer.moment
                />
            }
            .into_any()
            bar
            me=MenuUser { name: viewer.caller.name.clone(), email: viewer.email.clone(), zone: viewer.moment.zone.name() }
            theme
            flash
            live=LiveUpdateState {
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

/// Returns a key that changes with the banners above every page: a failed audit log check, a restore and break-glass
/// sessions.
fn banner_key(viewer: &Viewer) -> String {
    let fault = viewer.audit_fault.iter().map(|fault| format!("fault-{}", fault.sequence));
    let own_session = viewer.active_break_glass.mine.iter().map(|session| session.id.to_string());
    let others = viewer.active_break_glass.others.iter().map(|session| session.id.to_string());
    let restore = viewer.must_check_restore.then(|| "restore".to_owned());
    fault.chain(restore).chain(own_session).chain(others).collect::<Vec<_>>().join(" ")
}

/// Returns the navigation items that the user can access, most used first, because a phone can't show them all.
fn nav_items(viewer: &Viewer) -> Vec<NavItem> {
    let mut areas = vec![
        NavItem::new(t!(home.title), "/", Glyph::House),
        NavItem::new(t!(frame.approvals), "/approvals", Glyph::Inbox).with_waiting_count(viewer.counts.waiting_for_me),
    ];
    areas.push(NavItem::new(t!(frame.break_glass), "/break-glass", Glyph::Siren));
    areas.push(NavItem::new(t!(coverage.title), "/environments", Glyph::Layers));
    areas.push(NavItem::new(t!(frame.policies), "/approval-policies", Glyph::ShieldCheck));
    if viewer.can(Permission::AuditRead) {
        areas.push(NavItem::new(t!(frame.audit), "/audit", Glyph::ScrollText));
        areas.push(NavItem::new(t!(frame.insights), "/insights", Glyph::ChartColumn));
    }
    areas.push(NavItem::new(t!(frame.settings), "/settings", Glyph::Settings));
    areas
}
