//! Uses pages over HTTP, as a person without JavaScript would: open a page, fill fields by label, press a button.
//!
//! It sends only what the served HTML has. It knows no styles, so layout and focus need a test in `end2end`.

mod actions;
mod assertions;
mod dom;
mod form;
mod locators;
mod records;
mod rest;
mod tab;

pub use locators::Page;
pub use rest::Rest;
