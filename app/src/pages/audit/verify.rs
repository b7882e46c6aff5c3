//! The page that verifies an export in the browser.

use governance::Permission;
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use crate::islands::export_verifier::ExportVerifier;
use crate::kit::{Card, CodeBlock, Crumb, PageHeader};
use crate::page;
use crate::session::viewer;

const COMMAND: &str = "countersign audit verify export.jsonl --public-key countersign-audit.pem";

/// `/audit/verify`. Needs no permission, because it shows nothing of the log.
#[component]
pub fn VerifyExportPage() -> impl IntoView {
    page::load_in_frame(viewer(), |viewer| {
        let breadcrumb =
            Vec::from_iter(viewer.can(Permission::AuditRead).then(|| Crumb::new(t!(audit.title), "/audit")));
        view! {
            <Title text=t!(verifier.title) />
            <div class="page page-narrow">
                <PageHeader title=t!(verifier.title) description=t!(verifier.description) breadcrumb />
                <ExportVerifier />
                <Card title=t!(verifier.command_title)>
                    <div class="grid gap-3">
                        <p>{t!(verifier.command_text)}</p>
                        <CodeBlock text=COMMAND label=t!(verifier.command_label) wrap=true />
                        <p><a class="link" href="/docs/audit">{t!(verifier.command_manual)}</a></p>
                    </div>
                </Card>
            </div>
        }
    })
}
