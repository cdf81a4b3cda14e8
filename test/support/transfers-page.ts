/**
 * Operates the rows of the Transfers and My shares views.
 */
import type { Locator, Page } from 'playwright-core'

/** Returns the rows with exactly this name. */
export function listRow(page: Page, name: string): Locator {
  return page.locator('.list > .row').filter({ has: page.getByRole('heading', { name, exact: true }) })
}

/** Presses an item in the menu of a row. @param label - the start of the item's name */
export async function pressInMenu(row: Locator, label: string): Promise<void> {
  await row.locator('.menu-button').click()
  await row.locator('.menu').getByRole('button', { name: label }).click()
}

/** Opens the details of a row, unless they are open. */
export async function openDetails(row: Locator): Promise<void> {
  if ((await row.getAttribute('data-open')) !== 'false') return

  await row.locator('.menu-button').click()
  await row.locator('.opener').click()
}

/** Returns the rows of the downloads that have finished without a problem. */
export function finishedDownloads(page: Page): Locator {
  return page.locator('.download:has(.chip.good)')
}

/** Switches the open Transfers view to its uploads. */
export async function showUploads(page: Page): Promise<void> {
  await page.locator('.transfers .tabs a').last().click()
}
