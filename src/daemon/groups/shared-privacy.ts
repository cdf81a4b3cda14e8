export class SharedPrivacy {
  readonly mainFolder: string

  constructor(mainFolder: string) {
    this.mainFolder = mainFolder
  }
}
