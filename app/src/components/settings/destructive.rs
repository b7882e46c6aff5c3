//! The place of a destructive step: what it does, and the question before it.

use leptos::prelude::*;
use words::view;

use crate::kit::{Button, Card, Dialog, Form, Glyph, Variant};

/// Says what a destructive step does, beside the button or link that starts it.
#[component]
pub fn DangerCard(#[prop(into)] title: String, #[prop(into)] text: String, children: Children) -> impl IntoView {
    view! {
        <Card title class="danger-zone">
            <div class="flex flex-wrap items-center justify-between gap-3">
                <p class="flex-1 basis-64 text-muted">{text}</p>
                {children()}
            </div>
        </Card>
    }
}

/// A card whose button asks first; the answer posts the id of the thing.
#[component]
pub fn Destructive(
    /// The id of the dialog.
    #[prop(into)]
    id: String,
    /// What is done: "Delete team".
    #[prop(into)]
    title: String,
    /// What goes and what stays.
    #[prop(into)]
    text: String,
    /// The question, which names the thing.
    #[prop(into)]
    question: String,
    /// Where the form posts to.
    action: &'static str,
    /// The thing.
    #[prop(into)]
    target: String,
    /// The button's icon.
    #[prop(default = Glyph::Trash2)]
    icon: Glyph,
    /// Fields of the form.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let opens = id.clone();
    let closes = id.clone();
    let asks = format!("{title}…");
    let before = text.clone();
    view! {
        <DangerCard title=title.clone() text=before>
            <Button opens variant=Variant::DangerQuiet icon>{asks}</Button>
        </DangerCard>
        <Dialog id title=question>
            <p class="text-muted">{text}</p>
            <Form action>
                <input type="hidden" name="id" value=target />
                {children.map(|children| children())}
                <div class="dialog-footer">
                    <Button closes variant=Variant::Ghost>{t!(settings.cancel)}</Button>
                    <Button variant=Variant::Danger>{title}</Button>
                </div>
            </Form>
        </Dialog>
    }
}
