//! Releases as lines under a version on the board, and as the list on an environment's page.

use governance::{StateName, Timestamp};
use leptos::prelude::*;
use service::coverage::Release;
use words::view;

use crate::components::requests::badges::state_appearance;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::seats::open_seat_label;
use crate::components::requests::title::title_from_reason;
use crate::kit::{Badge, Glyph, Icon, Tone};
use crate::moment::Moment;

/// Returns the version, or else the request's number.
pub(crate) fn version_name(release: &Release) -> String {
    release.version.as_ref().map_or_else(|| format!("#{}", release.number), |version| reveal_hidden(version).0)
}

/// Returns "4 d" or "3 min". It rounds down, as "4 days ago" does on the request's page.
pub(crate) fn age(since: Timestamp, moment: Moment) -> String {
    let age = moment.now - since;
    match (age.num_days(), age.num_hours(), age.num_minutes()) {
        (count @ 1.., _, _) => t!(insights.days, count),
        (_, count @ 1.., _) => t!(insights.hours, count),
        (_, _, count @ 1..) => t!(insights.minutes, count),
        _ => t!(time.just_now).to_owned(),
    }
}

/// Renders "1.5.0 needs you", with the approvals so far or the age.
pub(crate) fn release_line(release: &Release, moment: Moment) -> AnyView {
    let (tone, glyph, status) = status(release);
    let name = match release.is_rollback {
        true => t!(board.rollback).into_any(),
        false => view! { <bdi class="font-mono">{version_name(release)}</bdi> }.into_any(),
    };
    let leg = release.leg.as_ref().map(|leg| format!(" ({})", reveal_hidden(leg).0));
    let end = match &release.progress {
        Some(progress) => t!(request.progress, done = progress.received, total = progress.required),
        None => age(release.since, moment),
    };
    let glyph = if release.is_rollback && release.state != StateName::Failed { Glyph::Undo2 } else { glyph };
    view! {
        <a class=format!("board-line {}", tone.class()) href=format!("/approvals/{}", release.id)>
            <Icon glyph />
            <span>{name} {leg} " " {status}</span>
            " "
            <span>{end}</span>
        </a>
    }
    .into_any()
}

/// Returns the words that follow a version: "needs you", "waits for security" or "failed".
fn status(release: &Release) -> (Tone, Glyph, String) {
    let (tone, glyph, _) = state_appearance(release.state);
    let seats = release.progress.as_ref().map(|progress| &progress.seats);
    let open = seats.and_then(|seats| seats.open.as_deref());
    let (tone, text) = match (release.state, open) {
        (StateName::Pending, _) if seats.is_some_and(|seats| seats.yours.is_some()) => {
            (tone, t!(board.needs_you).to_owned())
        }
        (StateName::Pending, Some([seat])) if !seat.names.is_empty() => {
            (Tone::Neutral, t!(board.waits_for, approvers = open_seat_label(seat)))
        }
        (StateName::Pending, _) => (Tone::Neutral, t!(board.waits).to_owned()),
        (StateName::Approved, _) => (Tone::Neutral, t!(board.is_approved).to_owned()),
        (StateName::Executing, _) => (tone, t!(board.is_running).to_owned()),
        (StateName::Failed, _) => (tone, t!(board.failed).to_owned()),
        _ => (tone, t!(board.succeeded).to_owned()),
    };
    (tone, glyph, text)
}

pub(crate) fn release_list(releases: &[Release], moment: Moment) -> AnyView {
    view! { <ul class="rows">{releases.iter().map(|release| release_row(release, moment)).collect_view()}</ul> }
        .into_any()
}

fn release_row(release: &Release, moment: Moment) -> AnyView {
    let (tone, glyph, status) = status(release);
    let title = title_from_reason(&release.reason).map(|(title, _)| view! { <span><bdi>{title}</bdi></span> });
    let number = release.version.is_some().then(|| view! { <span>{format!("#{}", release.number)}</span> });
    let leg = release.leg.as_ref().map(|leg| t!(release.leg, leg = reveal_hidden(leg).0));
    view! {
        <li class=format!("row release-row {}", tone.class())>
            <Icon glyph />
            <div class="row-main">
                <p class="row-title">
                    <a href=format!("/approvals/{}", release.id)>
                        {release.is_rollback.then(|| view! { {t!(board.rollback)} " " })}
                        <bdi class="font-mono">{version_name(release)}</bdi>
                        " "
                        <span class="release-status">{status}</span>
                    </a>
                    {leg.map(|leg| view! { <Badge>{leg}</Badge> })}
                    {release.is_latest.then(|| view! { <Badge tone=Tone::Ok>{t!(board.latest)}</Badge> })}
                </p>
                <p class="row-meta">{title} {number} <span>{moment.ago(release.since)}</span></p>
            </div>
        </li>
    }
    .into_any()
}
