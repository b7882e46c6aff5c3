//! The UI kit: generic components that all pages are built from. It contains no approval logic.
//!
//! All components are server-rendered native HTML and work without JavaScript. Those without a [`Script`] can also be
//! used inside an island. Conventions:
//!
//! - Text props accept anything that converts into a `String`. An empty string means "absent".
//! - Additional views, such as `actions` and `badges`, are `AnyView`: `actions=view! { … }.into_any()`.
//! - A control inside a [`Field`] inherits the field's ID, name, error and required flag.
//! - Native attributes and listeners that have no prop are spread: `<TextInput attr:list="zones" on:input=… />`.
//! - The content security policy forbids inline styles. Components use classes from `style/`, and pages add layout with
//!   Tailwind's utilities.

pub mod avatar;
pub mod badge;
pub mod button;
pub mod card;
pub mod choice;
pub mod choice_pairs;
#[cfg(feature = "ssr")]
pub mod choice_search;
pub mod choice_tree;
pub mod code;
pub mod control;
#[cfg(feature = "ssr")]
pub mod copy_button;
pub mod dialog;
pub mod disclosure;
pub mod empty_state;
pub mod error_summary;
pub mod facts;
pub mod field;
#[cfg(feature = "ssr")]
pub mod filter_form;
pub mod filters;
pub mod form;
#[cfg(feature = "ssr")]
pub mod form_answer;
pub mod icon;
pub mod menu;
pub mod notice;
pub mod page_header;
pub mod pagination;
pub mod progress;
#[cfg(feature = "ssr")]
pub mod script;
pub mod select;
pub mod stat;
pub mod table;
pub mod tabs;
pub mod time;
pub mod timeline;
pub mod tone;
pub mod visually_hidden;

pub use avatar::{Avatar, Person};
pub use badge::{Badge, Chip, Count};
pub use button::{Button, EnterGuard, LinkButton, Size, Variant};
pub use card::Card;
pub use choice::{Checkbox, CheckboxGroup, Choice, ChoiceLayout, RadioGroup};
pub use choice_pairs::CheckboxPairs;
#[cfg(feature = "ssr")]
pub use choice_search::ChoiceSearch;
pub use choice_tree::{CheckboxBranch, CheckboxTree};
pub use code::{Code, CodeBlock};
pub use control::{NumberInput, SearchInput, TextArea, TextInput};
#[cfg(feature = "ssr")]
pub use copy_button::{CopyButton, CopyScript};
pub use dialog::{Dialog, DialogFooter};
pub use disclosure::Disclosure;
pub use empty_state::EmptyState;
pub use error_summary::ErrorSummary;
pub use facts::{Fact, Facts};
pub use field::Field;
#[cfg(feature = "ssr")]
pub use filter_form::{ActiveFilter, FilterChip, FilterChips, FilterForm};
pub use filters::Filters;
pub use form::{Form, FormFooter, FormRow};
#[cfg(feature = "ssr")]
pub use form_answer::FormAnswer;
pub use icon::{Glyph, Icon};
pub use menu::{Menu, MenuItem};
pub use notice::Notice;
pub use page_header::{Crumb, PageHeader};
pub use pagination::Pagination;
pub use progress::Progress;
#[cfg(feature = "ssr")]
pub use script::Script;
pub use select::Select;
pub use stat::Stat;
pub use table::{Cell, Column, Row, Table};
pub use tabs::{Tab, Tabs};
pub use time::{Time, format_absolute, format_offset, format_relative};
pub use timeline::{Timeline, TimelineItem};
pub use tone::Tone;
pub use visually_hidden::VisuallyHidden;

/// Joins class names and skips empty ones.
pub(crate) fn classes(names: &[&str]) -> String {
    names.iter().copied().filter(|name| !name.is_empty()).collect::<Vec<_>>().join(" ")
}

pub(crate) fn non_empty(text: String) -> Option<String> {
    (!text.is_empty()).then_some(text)
}

/// Escapes text for `<textarea>` and `<title>`. Leptos escapes text everywhere else, but writes it verbatim into these
/// elements.
pub(crate) fn escape_html_text(text: &str) -> String {
    html_escape::encode_text(text).into_owned()
}
