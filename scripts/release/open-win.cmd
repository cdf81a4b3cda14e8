@echo off
rem Starts p2pnode and shows it in your browser. This window stays open only after a failure.
setlocal DisableDelayedExpansion
if not exist "%~dp0app\node.exe" goto unpack
"%~dp0app\node.exe" "%~dp0app\bin\p2pnode" open --desktop && exit /b 0
echo p2pnode could not start.
pause
exit /b 1
:unpack
echo This launcher works only inside the unpacked p2pnode folder.
echo To unpack the archive, right-click the zip file, choose Extract All, and open p2pnode in the new folder.
pause
exit /b 1
