//! The function of the lab for a browser. A page writes a question into the memory that [`question`]
//! names, calls [`answer`], and reads as many bytes as [`length`] says.

#![expect(unsafe_code, reason = "the page calls these functions by name")]

use quorate::lab::request;
use std::cell::RefCell;

thread_local! {
    static QUESTION: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static ANSWER: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Tells the page the share of the work that is done.
#[cfg(target_arch = "wasm32")]
fn report(done: f64) {
    #[link(wasm_import_module = "page")]
    unsafe extern "C" {
        safe fn progress(done: f64);
    }
    progress(done);
}

/// A build for another target has no page.
#[cfg(not(target_arch = "wasm32"))]
fn report(_done: f64) {}

/// Room for a question of so many bytes.
#[unsafe(no_mangle)]
pub extern "C" fn question(bytes: usize) -> *mut u8 {
    QUESTION.with_borrow_mut(|question| {
        question.clear();
        question.resize(bytes, 0);
        question.as_mut_ptr()
    })
}

/// Answers the question.
#[unsafe(no_mangle)]
pub extern "C" fn answer() -> *const u8 {
    let question = QUESTION.with_borrow(|bytes| String::from_utf8_lossy(bytes).into_owned());
    ANSWER.set(request::answer_reporting(&question, &report));
    ANSWER.with_borrow(|answer| answer.as_ptr())
}

/// The length of the answer in bytes.
#[unsafe(no_mangle)]
pub extern "C" fn length() -> usize {
    ANSWER.with_borrow(String::len)
}
