//! Page layouts: the top bar and navigation of the application, and the minimal layout for login, setup and error
//! pages.
//!
//! Menus are native popovers and forms, so they work without JavaScript.

mod bare;
mod brand;
mod flash;
mod frame;
mod live;
mod me_menu;
mod navigation;
mod open;
mod organization_menu;
mod search;
mod shortcuts;
mod theme;

pub use bare::BareFrame;
pub use brand::BrandMark;
pub use flash::Flash;
pub use frame::Frame;
pub use live::LiveFrom;
pub use me_menu::Me;
pub use navigation::NavItem;
pub use open::OpenFrame;
pub use organization_menu::OrganizationLink;
pub use search::{FOUND, SEARCH_LABEL};
pub use shortcuts::Shortcuts;
pub use theme::Theme;
