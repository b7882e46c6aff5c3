//! Shows the result of verifying an export.

use governance::audit::{CheckedExport, FaultKind, Header, VerificationSummary};
use leptos::prelude::*;
use words::view;

use super::check::UnusableFile;
use crate::kit::{Notice, Tone};

/// `has_key` is false if the export was checked with the key inside it.
pub(super) fn result_notice(result: Result<CheckedExport, UnusableFile>, has_key: bool) -> AnyView {
    let (tone, title, lines) = match result {
        Err(UnusableFile { name, reason }) => (Tone::Warn, t!(verifier.unusable, file = name), vec![reason]),
        Ok((_, Err(fault))) => (
            Tone::Danger,
            match fault.kind {
                FaultKind::UnknownKey => t!(verifier.other_key).to_owned(),
                _ => t!(verifier.not_intact, sequence = fault.sequence),
            },
            vec![format!("{}.", fault.description), format!("{}.", fault.kind.advice())],
        ),
        Ok((header, Ok(summary))) => {
            let (count, key) = (summary.events(), header.head.key);
            let (tone, title, signer) = if has_key {
                (Tone::Ok, t!(verifier.intact, count), t!(verifier.signed_with, key))
            } else {
                (Tone::Warn, t!(verifier.consistent, count), t!(verifier.add_key, key))
            };
            (tone, title, describe_events(&header, &summary).chain([signer]).collect())
        }
    };
    view! { <Notice tone title>{lines.into_iter().map(|line| view! { <p>{line}</p> }).collect_view()}</Notice> }
        .into_any()
}

fn describe_events(header: &Header, summary: &VerificationSummary) -> impl Iterator<Item = String> + use<> {
    let VerificationSummary { first, last, shown, omitted, erased, .. } = *summary;
    // The name comes from the file. Quotes and isolation keep it from posing as part of the result.
    let name: String = header.organization_name.chars().filter(|letter| !letter.is_control()).take(100).collect();
    let organization = format!("“\u{2068}{name}\u{2069}”");
    let range = match summary.events() {
        0 => t!(verifier.no_events, organization),
        _ => t!(verifier.range, first, last, organization),
    };
    let filtered = (omitted > 0).then(|| t!(verifier.filtered, shown, omitted));
    [Some(range), filtered, (erased > 0).then(|| t!(verifier.erased, count = erased))].into_iter().flatten()
}
