//! Shows bound inputs: the command line, files and folders that an approval covers besides the payload.

use governance::payloads::payload::{BoundFile, BoundInputs};
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::components::payload::ViewerOptions;
use crate::kit::{Card, Code, Fact, Facts};

/// Lists the bound inputs. Renders nothing if there are none.
#[component]
pub fn BoundInputsCard(
    bound: BoundInputs,
    /// The bound inputs of the earlier request that this one resubmits, used to mark differences.
    #[prop(default = None)]
    earlier: Option<BoundInputs>,
    /// Whether the user can reveal the command's secrets here, and has. Otherwise they stay hidden.
    #[prop(optional_no_strip)]
    options: Option<ViewerOptions>,
) -> impl IntoView {
    let facts = bound_facts(&bound, earlier, options)?;
    Some(
        view! { <Card id="bound" title=t!(request.bound_title) description=t!(request.bound_description)>{facts}</Card> },
    )
}

pub fn bound_facts(
    bound: &BoundInputs,
    earlier: Option<BoundInputs>,
    options: Option<ViewerOptions>,
) -> Option<AnyView> {
    let changed = |differs: bool| differs.then(|| view! { <p class="text-muted">{t!(request.bound_changed)}</p> });
    let differs =
        |is_same: &dyn Fn(&BoundInputs) -> bool| changed(earlier.as_ref().is_some_and(|earlier| !is_same(earlier)));
    let command = (!bound.command.is_empty()).then(|| {
        let hidden = reader::hide_command_secrets(bound);
        let is_revealed = options.as_ref().is_some_and(|options| options.reveal_secrets);
        let line = reveal_hidden(&if is_revealed { bound.command_line() } else { hidden.command_line() }).0;
        let secrets = (hidden != *bound).then(|| secrets_note(options));
        let note = differs(&|earlier| earlier.command == bound.command);
        view! { <Fact term=t!(request.bound_command)><p class="break-all"><Code>{line}</Code></p>{secrets}{note}</Fact> }
    });
    let file = |file: &BoundFile| {
        let term = if file.file_count.is_some() { t!(request.bound_folder) } else { t!(request.bound_file) };
        let count = file.file_count.map(|count| format!(" {}", t!(request.bound_file_count, count)));
        let (path, digest) = (reveal_hidden(&file.path).0, file.digest.to_string());
        let note = differs(&|earlier| earlier.files.contains(file));
        view! {
            <Fact term>
                <p class="break-all"><Code>{path}</Code>{count}</p>
                <p class="text-muted text-sm break-all">{digest}</p>
                {note}
            </Fact>
        }
    };
    let files: Vec<_> = bound.files.iter().map(file).collect();
    (!bound.is_empty()).then(|| view! { <Facts>{command}{files}</Facts> }.into_any())
}

fn secrets_note(options: Option<ViewerOptions>) -> impl IntoView {
    let (status, label) = match &options {
        Some(options) if options.reveal_secrets => (t!(payload.secrets_visible), t!(payload.hide_secrets)),
        _ => (t!(payload.secrets_hidden), t!(payload.show_secrets)),
    };
    let link = options.filter(|options| !options.locks_secrets).map(|mut options| {
        options.reveal_secrets = !options.reveal_secrets;
        let href = format!("{}#bound", options.href().split('#').next().unwrap_or_default());
        view! { " " <a class="link" href=href>{label}</a> }
    });
    view! { <p class="text-sm text-muted">{status} {link}</p> }
}
