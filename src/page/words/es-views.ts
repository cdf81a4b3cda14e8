/**
 * The Spanish strings of Home, the search results and the state of a saved folder.
 */
import type { EN_VIEWS } from './en-views.ts'

export const ES_VIEWS: typeof EN_VIEWS = {
  saved: {
    conflicts: (n: number): string => (n === 1 ? '1 conflicto' : `${n} conflictos`),
    confirm: 'Confirma los cambios',
    failed: 'Error al actualizar',
    updating: 'Actualizando',
    waiting: 'En espera',
    waitingFor: (name: string): string => `Esperando a ${name}`,
    stopped: 'Sin actualizaciones',
    partial: 'Faltan archivos',
    outdated: 'Hay cambios'
  }
}
