@echo off
setlocal DisableDelayedExpansion
"%~dp0app\node.exe" "%~dp0app\bin\p2pnode" %*
