//! Cards and confirmation dialogs for destructive operations.

use leptos::prelude::*;
use words::view;

use crate::kit::{Button, Card, Dialog, DialogFooter, Form, Glyph, Variant};

/// Describes a destructive operation, next to the button or link that starts it.
#[component]
pub fn DangerCard(#[prop(into)] title: String, #[prop(into)] text: String, children: Children) -> impl IntoView {
    view! {
        <Card title>
            <div class="flex flex-wrap items-center justify-between gap-3">
                <p class="flex-1 basis-64 text-muted">{text}</p>
                {children()}
            </div>
        </Card>
    }
}

/// A card whose button opens a confirmation dialog. Confirming posts `target` as the `id` field.
#[component]
pub fn DestructiveActionCard(
    /// The dialog's element id.
    #[prop(into)]
    id: String,
    /// The operation's name, such as "Delete team".
    #[prop(into)]
    title: String,
    /// A description of the consequences.
    #[prop(into)]
    text: String,
    /// The dialog's title, which names the affected item.
    #[prop(into)]
    question: String,
    /// The URL that the form posts to.
    action: &'static str,
    /// The id of the affected item.
    #[prop(into)]
    target: String,
    #[prop(default = Glyph::Trash2)] icon: Glyph,
    /// Additional form fields.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let opens = id.clone();
    let closes = id.clone();
    let button_text = format!("{title}…");
    let card_text = text.clone();
    view! {
        <DangerCard title=title.clone() text=card_text>
            <Button opens variant=Variant::DangerQuiet icon>{button_text}</Button>
        </DangerCard>
        <Dialog id title=question>
            <p class="text-muted">{text}</p>
            <Form action>
                <input type="hidden" name="id" value=target />
                {children.map(|children| children())}
                <DialogFooter closes variant=Variant::Danger>{title}</DialogFooter>
            </Form>
        </Dialog>
    }
}
