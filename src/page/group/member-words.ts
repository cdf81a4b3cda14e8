/**
 * The UI strings about membership of a group, in all languages.
 */
import { computed } from '@preact/signals'
import { language } from '../words/ui-strings.ts'

const en = {
  unchanged: 'Nothing has changed. If this invitation is for someone else, pass it on.',
  replace: 'Replace my invitation',
  replaceHelp:
    'This computer will use this invitation instead of its current one. Continue only if the founder made it for you: everyone who uses an invitation counts as one member, and is removed together.'
}

const es: typeof en = {
  unchanged: 'No ha cambiado nada. Si esta invitación es para otra persona, envíasela.',
  replace: 'Sustituir mi invitación',
  replaceHelp:
    'Este equipo usará esta invitación en lugar de la actual. Continúa solo si quien fundó el grupo la creó para ti: quienes usan una misma invitación cuentan como un solo miembro y se les expulsa a la vez.'
}

export const memberStrings = computed(() => (language.value === 'es' ? es : en))
