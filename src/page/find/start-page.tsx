/**
 * The Home view: the people, the group's folders, and what is new.
 */

import { isViewer } from '../api/client.ts'
import { firstRunStep } from '../api/first-run.ts'
import { showsGroupFolders } from '../api/folders.ts'
import { PeopleList, people } from '../frame/people.tsx'
import { NewFolders, useNewFolders } from '../home/news.tsx'
import { lazy } from '../ui/lazy.tsx'
import { EmptyState, Title } from '../ui/view.tsx'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { SavedSearchList } from './saved-search-list.tsx'
import { LookupStatus } from './search-field.tsx'

const Welcome = lazy(async () => (await import('../home/welcome.tsx')).Welcome)
const GroupFolders = lazy(async () => (await import('../home/group-folders.tsx')).GroupFolders)

export function StartPage() {
  return firstRunStep.value === 'unknown' ? null : <Home />
}

function Home() {
  const w = uiStrings.value
  const newFolders = useNewFolders()
  const isEmpty = newFolders.length === 0 && !showsGroupFolders.value
  return (
    <div class="home">
      <LookupStatus />
      {firstRunStep.value !== 'over' && <Welcome />}
      {isViewer.value && <Title text={w.viewerTitle} detail={w.viewerHelp} />}
      {!isWideViewport.value && <PeopleList />}
      <SavedSearchList />
      {showsGroupFolders.value && <GroupFolders />}
      {newFolders.length > 0 && <NewFolders rows={newFolders} />}
      {isEmpty && people.value.length === 0 && (
        <EmptyState kind="group" title={w.frame.nobody} text={w.nobodyYet} />
      )}
    </div>
  )
}
