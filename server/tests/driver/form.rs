//! Works out what a browser sends when a form is submitted.

use dom_query::NodeRef;

use super::dom;

pub struct Submission {
    pub is_post: bool,
    pub action: String,
    /// The URL-encoded fields.
    pub fields: String,
}

impl Submission {
    /// Panics where a browser would refuse to send the form.
    #[track_caller]
    pub fn from_button(button: NodeRef<'_>) -> Self {
        assert_eq!(&*button.attr_or("type", "submit"), "submit", "the button does nothing without JavaScript");
        let form = owner(button).expect("the button belongs to no form");
        let setting = |name: &str| button.attr(&format!("form{name}")).or_else(|| form.attr(name));
        let mut fields = form_urlencoded::Serializer::new(String::new());
        for control in controls(form) {
            if control.has_name("button") && control.id != button.id {
                continue;
            }
            let name = control.attr_or("name", "");
            if control.has_attr("required") && setting("novalidate").is_none() {
                assert!(is_filled(control), "the required field {name} is empty");
            }
            if let Some(value) = sent_value(control) {
                fields.append_pair(&name, &value.replace("\r\n", "\n").replace('\n', "\r\n"));
            }
        }
        Self {
            is_post: setting("method").is_some_and(|method| method.eq_ignore_ascii_case("post")),
            action: setting("action").unwrap_or_default().into(),
            fields: fields.finish(),
        }
    }
}

fn owner(control: NodeRef<'_>) -> Option<NodeRef<'_>> {
    if control.has_attr("form") { dom::referenced(control, "form").pop() } else { dom::closest(control, "form") }
}

/// Returns the form's enabled controls, which can stand anywhere on the page.
fn controls(form: NodeRef<'_>) -> Vec<NodeRef<'_>> {
    let mut controls = dom::select(form.tree.root(), ":is(input, select, textarea, button)[name]:not([name=''])");
    controls.retain(|control| owner(*control).is_some_and(|owner| owner.id == form.id));
    controls.retain(|control| !dom::is_disabled(*control));
    controls
}

/// Returns the radio buttons that exclude each other, including this one.
pub fn radio_group(radio: NodeRef<'_>) -> Vec<NodeRef<'_>> {
    let mut group = owner(radio).map(controls).unwrap_or_default();
    group.retain(|other| other.attr("name") == radio.attr("name"));
    group
}

fn is_filled(control: NodeRef<'_>) -> bool {
    let group = if control.is("[type=radio]") { radio_group(control) } else { vec![control] };
    group.into_iter().filter_map(sent_value).any(|value| !value.is_empty())
}

fn sent_value(control: NodeRef<'_>) -> Option<String> {
    if control.is("[type=checkbox], [type=radio]") {
        control.has_attr("checked").then(|| control.attr_or("value", "on").into())
    } else if control.has_name("select") {
        selected_option(control).filter(|option| !option.has_attr("disabled")).map(value)
    } else {
        Some(value(control))
    }
}

/// Returns the current value of a field or an option.
pub fn value(control: NodeRef<'_>) -> String {
    match control.node_name().as_deref() {
        Some("textarea") => control.text().into(),
        Some("select") => selected_option(control).map(value).unwrap_or_default(),
        Some("option") => control.attr_or("value", dom::text(control)).into(),
        _ => control.attr_or("value", "").into(),
    }
}

fn selected_option(select: NodeRef<'_>) -> Option<NodeRef<'_>> {
    let first = dom::select(select, "option:not([disabled])").first().copied();
    dom::select(select, "option[selected]").pop().or(first)
}
