//! The seats of a request's approvals: "Daniel Okafor ✓", "You, for SRE" and "security".
//!
//! Above five seats, pages use a phrase such as "SRE: waiting" instead. They also do if a seat has no exact name, as
//! when a policy requires different teams.

use governance::wire::requests::Seat;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::kit::{Avatar, Glyph, Icon, VisuallyHidden};

pub(crate) fn open_seat_label(seat: &Seat) -> String {
    if seat.names.is_empty() { t!(checks.any_approver).to_owned() } else { reveal_hidden(&seat.names.join(" + ")).0 }
}

fn your_seat_label(seat: &Seat) -> String {
    if seat.names.is_empty() { t!(checks.you).to_owned() } else { t!(checks.you_for, names = open_seat_label(seat)) }
}

pub(super) fn taken_seat(name: &str) -> AnyView {
    let name = reveal_hidden(name).0;
    view! {
        <li class="seat seat-taken tone-ok">
            <Avatar name=name.clone() class="avatar-sm" />
            <bdi>{name}</bdi>
            <Icon glyph=Glyph::Check />
            <VisuallyHidden>" " {t!(request.approved_label)}</VisuallyHidden>
        </li>
    }
    .into_any()
}

pub(super) fn your_seat(seat: &Seat) -> AnyView {
    empty_seat("seat seat-yours tone-accent", your_seat_label(seat))
}

pub(super) fn open_seat(seat: &Seat) -> AnyView {
    empty_seat("seat tone-neutral", open_seat_label(seat))
}

fn empty_seat(class: &'static str, label: String) -> AnyView {
    view! {
        <li class=class>
            <span class="avatar avatar-sm"><Icon glyph=Glyph::User /></span>
            <VisuallyHidden>{t!(checks.waiting)}</VisuallyHidden>
            <bdi>{label}</bdi>
        </li>
    }
    .into_any()
}
