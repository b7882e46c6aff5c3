//! Shows the result of the audit log's integrity check.

use governance::wire::audit::{VerificationStatus, VerificationView};
use leptos::prelude::*;
use words::view;

use crate::form;
use crate::kit::{Button, Code, Form, Glyph, Icon, Notice, Size, Tone};
use crate::moment::Moment;
use crate::server_functions::audit::VerifyLog;

/// A status line for an intact or unverified log, or a prominent notice if verification failed. Also names the time zone.
#[component]
pub fn AuditStatus(verification: VerificationView, moment: Moment) -> impl IntoView {
    let verify = view! {
        <Form action={form::action::<VerifyLog>()} bare=true>
            <Button size=Size::Small icon=Glyph::RotateCcw>{t!(audit.verify)}</Button>
        </Form>
    };
    let signed = verification.checkpoint.as_ref().map(|signed| {
        view! { <span>{t!(audit.signed_up_to, number = signed.sequence)} {moment.ago(signed.at)}</span> }
    });
    let checked =
        verification.checked_at.map(|at| view! { <span>{rich!(audit.checked, when = moment.ago(at))}</span> });
    let key = verification.key.clone().map(|key| {
        view! {
            <span>
                {rich!(audit.key, key = <Code>{key}</Code>, link = <a class="link" href="/api/v1/audit-events/key.pem" download="countersign-audit.pem">{t!(audit.download_key)}</a>)}
            </span>
        }
    });
    let unsigned = verification.unsigned.clone().map(|why| {
        view! {
            <span class="status tone-danger">
                <Icon glyph=Glyph::TriangleAlert />
                <span>{t!(audit.unsigned, reason = why)}</span>
            </span>
        }
    });
    let zone = view! { <span>{t!(audit.zone, zone = moment.zone.name())}</span> };
    match (verification.status, verification.fault) {
        (VerificationStatus::Broken, Some(fault)) => {
            let found = verification.found_at.map(|at| view! { {rich!(audit.broken_found, when = moment.ago(at))} });
            let sequence = fault.sequence;
            let verified_range = match verification.verified {
                0 => t!(audit.none_verified).to_owned(),
                last => {
                    t!(audit.verified_up_to, number = last)
                }
            };
            // The linked page starts with the broken event, or with the previous event if the broken one was deleted.
            let event_href = format!("/audit?after={}#event-{sequence}", sequence.saturating_add(1));
            view! {
                <Notice tone=Tone::Danger title=t!(audit.broken_title, number = sequence)>
                    <div class="grid gap-2">
                        <p>{fault.description} "." {found} " " {verified_range}</p>
                        <p class="font-semibold">{t!(audit.advice_title)}</p>
                        <ol class="list-decimal ps-5 grid gap-1">
                            <li><a class="link" href=event_href>{t!(audit.advice_check, number = sequence)}</a></li>
                            {verification.advice.map(|advice| view! { <li>{advice} "."</li> })}
                            <li>{t!(audit.advice_back_up)}</li>
                            <li>
                                {rich!(audit.advice_export, command = <Code>"countersign audit verify --public-key … --witness …"</Code>)}
                            </li>
                        </ol>
                        <p>{t!(audit.keeps_working)}</p>
                        {unsigned}
                        <div class="actions">{verify} {key}</div>
                    </div>
                </Notice>
                <div class="audit-status">{zone}</div>
            }
            .into_any()
        }
        (VerificationStatus::Unverified, _) | (VerificationStatus::Broken, None) => view! {
            <div class="audit-status">
                <span class="status tone-neutral"><Icon glyph=Glyph::Clock /> <span>{t!(audit.not_verified)}</span></span>
                {unsigned} {verify} {zone}
            </div>
        }
        .into_any(),
        (VerificationStatus::Intact, _) => view! {
            <div class="audit-status">
                <details class="disclosure audit-intact">
                    <summary class="status tone-ok">
                        <Icon glyph=Glyph::ChevronRight />
                        <span>{t!(audit.intact, count = verification.verified)}</span>
                    </summary>
                    <div class="audit-status">{checked} {signed} {verify}</div>
                </details>
                {unsigned} {zone}
            </div>
        }
        .into_any(),
    }
}
