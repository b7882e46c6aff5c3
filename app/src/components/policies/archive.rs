//! The card to archive a policy.

use governance::ids::TemplateId;
use leptos::prelude::*;
use words::view;

use super::binding_changes::ChangeReasonField;
use crate::form;
use crate::kit::{Button, Card, Dialog, DialogFooter, Form, Glyph, Variant};
use crate::server_functions::policies::archive::ArchivePolicy;

/// An archive button with a confirmation dialog that says how many bindings will be removed.
#[component]
pub fn ArchivePolicyCard(
    id: TemplateId,
    name: String,
    /// The number of bindings that the policy has.
    bindings: usize,
) -> impl IntoView {
    let ends = match bindings {
        0 => t!(policies.archive_unused).to_owned(),
        count => t!(policies.archive_places, count),
    };
    let submitted = form::state_for::<ArchivePolicy>();
    // Archiving an unbound policy doesn't require approval, so it needs no reason.
    let reason = (bindings > 0).then(|| {
        view! { <ChangeReasonField id="archive-reason" submitted_value=submitted.value("reason", "") error=submitted.error("reason") /> }
    });
    view! {
        <Card title=t!(policies.archive_title)>
            <div class="flex flex-wrap items-center justify-between gap-3">
                <p class="flex-1 basis-64 text-muted">{t!(policies.archive_hint)}</p>
                <Button opens="archive" variant=Variant::DangerQuiet icon=Glyph::Archive>{t!(policies.archive_open)}</Button>
            </div>
        </Card>
        <Dialog id="archive" title=t!(policies.archive_question, name)>
            <p>{rich!(policies.archive_text, places = ends)}</p>
            <Form action={form::action::<ArchivePolicy>()}>
                <input type="hidden" name="id" value=id.to_string() />
                {reason}
                <DialogFooter closes="archive" variant=Variant::Danger>{t!(policies.archive_submit)}</DialogFooter>
            </Form>
        </Dialog>
    }
}
