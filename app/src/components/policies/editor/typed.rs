//! Re-exports [`Typed`], the handle through which the editor's fields read submitted values and errors.

pub(super) use crate::form::Typed;
