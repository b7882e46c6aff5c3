//! Verifies an export of the audit log in the browser, with the code of `countersign audit verify`.

mod check;
mod result;

use governance::audit::CheckedExport;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::{DataTransfer, File, FileList, HtmlInputElement};
use leptos::{ev, html};
use words::view;

use self::check::UnusableFile;
use super::{dom, hydrated};

/// The two file fields hold the files. Each change starts a new check.
#[derive(Clone, Copy)]
struct Verification {
    export: NodeRef<html::Input>,
    keys: NodeRef<html::Input>,
    /// Counts the checks, so that an outdated one stops.
    run: StoredValue<u32>,
    /// The share that is done, while a check runs.
    progress: RwSignal<Option<f64>>,
    /// The result, and whether a key was given for it.
    result: RwSignal<Option<(Result<CheckedExport, UnusableFile>, bool)>>,
}

#[island(lazy)]
pub fn ExportVerifier() -> impl IntoView {
    let hydrated = hydrated();
    let state = Verification {
        export: NodeRef::new(),
        keys: NodeRef::new(),
        run: StoredValue::new(0),
        progress: RwSignal::new(None),
        result: RwSignal::new(None),
    };
    // Take drops anywhere on the page. The browser would otherwise leave it to open the file.
    state.export.on_load(move |field| {
        dom::listen(&field, ev::dragover, |event| event.prevent_default());
        dom::listen(&field, ev::drop, move |event| {
            event.prevent_default();
            spawn_local(state.accept_drop(to_vec(event.data_transfer().and_then(|data| data.files()))));
        });
        // The browser restores chosen files on back navigation.
        state.start();
    });
    let is_disabled = move || hydrated().is_none();
    let progress = move || state.progress.get().unwrap_or_default();
    let result = move || state.result.get().map(|(result, has_key)| result::result_notice(result, has_key));
    view! {
        <div class="stack" data-hydrated=hydrated>
            <div class="drop-zone" on:change=move |_| state.start()>
                <p class="font-medium">{move || if is_disabled() { t!(verifier.not_loaded) } else { t!(verifier.drop) }}</p>
                <div class="field">
                    <label class="field-label" for="export">{t!(verifier.export_label)}</label>
                    <input type="file" id="export" disabled=is_disabled node_ref=state.export />
                </div>
                <div class="field">
                    <label class="field-label" for="key">{t!(verifier.key_label)}</label>
                    <input type="file" id="key" multiple aria-describedby="key-hint" disabled=is_disabled node_ref=state.keys />
                    <p class="field-hint" id="key-hint">{t!(verifier.key_hint)}</p>
                </div>
            </div>
            <label class="verify-progress" hidden=move || state.progress.with(Option::is_none)>
                {move || t!(verifier.progress, percent = (progress() * 100.0) as u32)}
                <progress max="100" value=move || (progress() * 100.0) as u32></progress>
            </label>
            <div role="status">{result}</div>
        </div>
    }
}

impl Verification {
    /// Puts dropped files into the fields, by their content.
    async fn accept_drop(self, files: Vec<File>) {
        let (mut export, mut keys) = (None, Vec::new());
        for file in files {
            if check::is_key(&file).await {
                keys.push(file);
            } else {
                export.get_or_insert(file);
            }
        }
        for (field, files) in [(self.export, export.as_slice()), (self.keys, &keys)] {
            field.get_untracked().filter(|_| !files.is_empty()).and_then(|field| set_files(&field, files));
        }
        self.start();
    }

    fn start(self) {
        let files = |field: NodeRef<html::Input>| to_vec(field.get_untracked().and_then(|field| field.files()));
        let run = self.run.get_value() + 1;
        self.run.set_value(run);
        self.result.set(None);
        self.progress.set(None);
        let (Some(export), keys) = (files(self.export).pop(), files(self.keys)) else { return };
        let is_current = move || self.run.get_value() == run;
        spawn_local(async move {
            let on_progress = |share| is_current().then(|| self.progress.set(Some(share))).is_some();
            let result = check::verify(&export, &keys, on_progress).await.transpose();
            if is_current() {
                self.progress.set(None);
                self.result.set(result.map(|result| (result, !keys.is_empty())));
            }
        });
    }
}

fn to_vec(files: Option<FileList>) -> Vec<File> {
    files.map(|files| (0..files.length()).filter_map(|index| files.item(index)).collect()).unwrap_or_default()
}

fn set_files(field: &HtmlInputElement, files: &[File]) -> Option<()> {
    let transfer = DataTransfer::new().ok()?;
    for file in files {
        transfer.items().add_with_file(file).ok()?;
    }
    field.set_files(transfer.files().as_ref());
    Some(())
}
