//! Shows bound inputs: the command line, files and folders that an approval covers besides the payload.

use governance::payload::{BoundFile, BoundInputs};
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::kit::{Card, Code, Fact, Facts};

/// Lists the bound inputs. Renders nothing if there are none.
#[component]
pub fn BoundInputsCard(
    bound: BoundInputs,
    /// The bound inputs of the earlier request that this one resubmits, used to mark differences.
    #[prop(default = None)]
    earlier: Option<BoundInputs>,
) -> impl IntoView {
    let changed = |differs: bool| differs.then(|| view! { <p class="text-muted">{t!(request.bound_changed)}</p> });
    let differs =
        |is_same: &dyn Fn(&BoundInputs) -> bool| changed(earlier.as_ref().is_some_and(|earlier| !is_same(earlier)));
    let command = (!bound.command.is_empty()).then(|| {
        let (line, note) =
            (reveal_hidden(&bound.command_line()).0, differs(&|earlier| earlier.command == bound.command));
        view! { <Fact term=t!(request.bound_command)><p class="break-all"><Code>{line}</Code></p>{note}</Fact> }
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
    (!bound.is_empty()).then(|| {
        view! {
            <Card id="bound" title=t!(request.bound_title) description=t!(request.bound_description)>
                <Facts>{command}{files}</Facts>
            </Card>
        }
    })
}
